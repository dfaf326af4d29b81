# This part restores the copies of the scripts that stop Keepalived. A copy lies beside its original, where Puppet or
# `rsync --delete` may purge it. So the migration keeps a spare of each, with its whole path below this directory.

spare_copies=/var/lib/kp2pcm/spare-copies

# One copy may call another, so all of them are restored.
restore_script_copies() { # COMMAND-LINE
  case $1 in *.kp2pcm*) ;; *) return 0 ;; esac
  find "$spare_copies" -name '*.kp2pcm' -printf '/%P\n' 2>/dev/null | while IFS= read -r copy; do
    if [ -e "$copy" ] || [ ! -e "${copy%.kp2pcm}" ]; then continue; fi
    if cp -pPT --remove-destination "$spare_copies$copy" "$copy.$$" && mv -fT "$copy.$$" "$copy"; then
      log_to_syslog "$copy was deleted, and has been restored"
    else
      rm -f "$copy.$$"
    fi
  done
}

# This part runs the user's scripts with the same account, umask and working directory as Keepalived did.

script_umask=${OCF_RESKEY_umask:-0177}

print_metadata_for_umask() {
  print_parameter umask string 0177 'Umask of scripts' \
    "The umask that the scripts inherit, in octal. The default is the same as in Keepalived."
}

require_valid_umask() {
  case $script_umask in
    [0-7][0-7][0-7] | 0[0-7][0-7][0-7]) ;;
    *) reject_configuration "umask must be an octal number such as 0022: $script_umask" ;;
  esac
}

# Sets `run_uid` and `run_gid`. As in Keepalived, the default user is keepalived_script if that account exists and
# otherwise root. The default group is the user's primary group.
look_up_user_and_group_ids() { # USER GROUP
  user=${1:-}
  group=${2:-}
  if [ -z "$user" ]; then
    if id -u keepalived_script >/dev/null 2>&1; then user=keepalived_script; else user=root; fi
  fi
  run_uid=$(id -u -- "$user" 2>/dev/null) || return 1
  if [ -z "$group" ]; then
    run_gid=$(id -g -- "$user" 2>/dev/null)
  else
    run_gid=$(getent group -- "$group" | cut -d: -f3)
  fi
  [ -n "$run_gid" ]
}

# Prints the option `--default-signal` if `env` supports it (coreutils 8.31 and later). The option restores SIGINT and
# SIGQUIT for the user's scripts, because a shell makes its background processes ignore these signals.
print_option_to_reset_signals() {
  if env --default-signal true 2>/dev/null; then echo --default-signal; fi
}

# This shell code starts a track or notify script, or reports why the script cannot be started. It writes its process
# group ID to file descriptor 3, so that the agent can kill the script after a timeout.
# Only some builds of Keepalived (those with libmagic) run a script that has no `#!` line. This code therefore inspects
# /usr/sbin/keepalived, and runs a script without `#!` only if the installed Keepalived would run it.
# shellcheck disable=SC2016 # the inner shell expands it
launcher='
report_unrunnable_script() {
  if [ "$0" = background ]; then logger -t kp2pcm -- "$2: $kp_script"; else echo "$1" >&3; fi
  exit 127
}
kp_script=$1
printf "%s " "$PPID" >&3
if [ -r /etc/kp2pcm/environment ]; then set -a; . /etc/kp2pcm/environment; set +a; fi
kp_file=$1
case $1 in */*) ;; *)
  set -f; IFS=:; kp_file=
  for kp_folder in $PATH; do
    if [ -f "$kp_folder/$1" ] && [ -x "$kp_folder/$1" ]; then kp_file=$kp_folder/$1; break; fi
  done
  unset IFS ;;
esac
if [ ! -f "$kp_file" ] || [ ! -x "$kp_file" ]; then report_unrunnable_script missing "the script is missing or not executable"; fi
if [ -r "$kp_file" ]; then
  IFS= read -r kp_line <"$kp_file"
  case $kp_line in
    ?ELF*) ;;
    "#!"*) read -r kp_interpreter kp_line <<END
${kp_line#??}
END
      [ -x "$kp_interpreter" ] || report_unrunnable_script unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
    *) grep -qs libmagic /usr/sbin/keepalived || report_unrunnable_script unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
  esac
fi
exec "$@" 3>&-'

# Replaces this process with the user's script, and runs it as Keepalived does: in /, with the configured umask, user
# and group. The script inherits only PATH and LANG from the agent's environment. WRAPPER is a command such as `setsid`
# that gives the script its own process group.
exec_script() { # check|background WRAPPER COMMAND ARGUMENT ...
  purpose=$1 wrapper=$2
  shift 2
  if [ "$run_uid:$run_gid" != 0:0 ] && [ "$(id -u)" -eq 0 ]; then
    wrapper="$wrapper setpriv --reuid $run_uid --regid $run_gid --groups $run_gid --"
  fi
  cd / || exit
  umask "$script_umask"
  # shellcheck disable=SC2086 # word splitting is intended
  exec env ${signal_option:-} -i PATH="$PATH" ${LANG:+LANG="$LANG"} $wrapper /bin/sh -c "$launcher" "$purpose" "$@"
}

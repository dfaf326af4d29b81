# Runs scripts as Keepalived runs them.

script_umask=${OCF_RESKEY_umask:-0177}

umask_parameter() {
  parameter umask string 0177 'Umask of scripts' \
    "The umask that the scripts inherit, in octal. The default is the same as in Keepalived."
}

need_umask() {
  case $script_umask in
    [0-7][0-7][0-7] | 0[0-7][0-7][0-7]) ;;
    *) invalid "umask must be an octal number such as 0022: $script_umask" ;;
  esac
}

# Without a user it is keepalived_script if that account exists, else root, as in Keepalived; without a group the user's own.
# Sets run_uid and run_gid.
find_account() { # USER GROUP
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

# A shell ignores SIGINT and SIGQUIT in the background. env can undo that from coreutils 8.31 on.
find_signal_option() {
  if env --default-signal true 2>/dev/null; then echo --default-signal; fi
}

# This shell code runs as the script's user and replaces itself with the script. It writes to descriptor 3 the pid of its
# parent, and then the problem if it cannot start the script; in the background it logs the problem.
# A shell would run a file without `#!` by itself. Keepalived does that only if it was built with libmagic, unlike Debian's.
# shellcheck disable=SC2016 # the inner shell expands it
launcher='
give_up() {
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
if [ ! -f "$kp_file" ] || [ ! -x "$kp_file" ]; then give_up missing "the script is missing or not executable"; fi
if [ -r "$kp_file" ]; then
  IFS= read -r kp_line <"$kp_file"
  case $kp_line in
    ?ELF*) ;;
    "#!"*) read -r kp_interpreter kp_line <<END
${kp_line#??}
END
      [ -x "$kp_interpreter" ] || give_up unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
    *) grep -qs libmagic /usr/sbin/keepalived || give_up unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
  esac
fi
exec "$@" 3>&-'

# Replaces this process with the script: in /, with Keepalived's umask, as its user with one group only, and with no
# variable of Pacemaker or of an administrator's shell. WRAPPER is the words of a command that gives it a process group.
exec_script() { # check|background WRAPPER COMMAND ARGUMENT ...
  purpose=$1 wrapper=$2
  shift 2
  if [ "$run_uid:$run_gid" != 0:0 ] && [ "$(id -u)" -eq 0 ]; then
    wrapper="$wrapper setpriv --reuid $run_uid --regid $run_gid --groups $run_gid --"
  fi
  cd / || exit
  umask "$script_umask"
  # shellcheck disable=SC2086 # lists of words
  exec env ${signal_option:-} -i PATH="$PATH" ${LANG:+LANG="$LANG"} $wrapper /bin/sh -c "$launcher" "$purpose" "$@"
}

# The same for a script whose result does not matter.
run_as_child() { # COMMAND ARGUMENT ...
  signal_option=$(find_signal_option)
  exec_script background setsid "$@" 3>/dev/null
}

# For `tries` tenths of a second at most, or times `pause_s`. `sleep` also lets the shell collect the children that have ended.
wait_while() { # COMMAND ARGUMENT ...
  while [ "$tries" -gt 0 ] && "$@"; do
    sleep "${pause_s:-0.1}"
    tries=$((tries - 1))
  done
}

# This part runs the user's scripts with the same account, umask and working directory as Keepalived did.

script_umask=${OCF_RESKEY_umask:-0177}
script_security=${OCF_RESKEY_script_security:-}
use_symlink_paths=${OCF_RESKEY_use_symlink_paths:-}

print_metadata_for_script_settings() {
  print_parameter umask string 0177 'Umask of scripts' \
    "The umask that the scripts inherit, in octal. The default is the same as in Keepalived."
  print_parameter script_security string false 'Refuse unsafe scripts' \
    'If true, a script that would have the rights of root does not run if another user can change it at the start.'
  print_parameter use_symlink_paths string false 'Keep symbolic links' \
    'If true, a script that is a symbolic link runs by the path of the link, and not by that of its target.'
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

# Does the same with an older `env`, if the shell is bash, as on RHEL 8. exec resets every signal that has a handler.
restore_signals_at_exec() { trap : INT QUIT; }

# True if script_security forbids this program, and then sets `refusal`. Like Keepalived, the agent trusts a program
# from its test to the next start. A refused one is tested each time, so that a repair needs no restart.
is_script_refused() { # FILE-THAT-MARKS-TRUST PROGRAM
  if [ "$script_security" != true ] || [ -e "$1" ]; then return 1; fi
  refusal="the script is missing or not executable: $2"
  unsafe=$(node_list_unsafe_paths "$run_uid" "$run_gid" "$2") || return 0
  refusal="enable_script_security refuses $2, because other users than root can change ${unsafe%%"$NEWLINE"*}"
  if [ -n "$unsafe" ]; then return 0; fi
  true >"$1"
  return 1
}

# This shell code starts a track or notify script, or reports why it cannot: for a track script on file descriptor 3.
# Like Keepalived, it follows a symbolic link to a script, which may look for its files beside `$0`.
# Only some builds of Keepalived (those with libmagic) run a script that has no `#!` line. This code therefore inspects
# /usr/sbin/keepalived, and runs a script without `#!` only if the installed Keepalived would run it.
# shellcheck disable=SC2016 # the inner shell expands it
launcher='
report_unrunnable_script() {
  if [ "$kp_purpose" = background ]; then logger -t kp2pcm -- "$2: $kp_script"; else echo "$1" >&3; fi
  exit 127
}
kp_purpose=$1 kp_keeps_link=$2 kp_script=$3
shift 2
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
    "#!"*) kp_line=${kp_line#??}
      kp_line=${kp_line#"${kp_line%%[![:blank:]]*}"}
      kp_interpreter=${kp_line%%[[:blank:]]*}
      if [ -L "$kp_file" ] && [ "$kp_keeps_link" != true ]; then
        kp_file=$(readlink /proc/self/fd/0 <"$kp_file")
        if [ "${kp_file%/*}/${1##*/}" -ef "$kp_file" ]; then kp_file=${kp_file%/*}/${1##*/}; fi
      fi
      [ -x "$kp_interpreter" ] || report_unrunnable_script unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
    *) grep -qs libmagic /usr/sbin/keepalived || report_unrunnable_script unrunnable "the script has no valid #! line and is not run, as in Keepalived" ;;
  esac
fi
shift
exec "$kp_file" "$@" 3>&-'

# Starts the user's script in the background as Keepalived does: in /, as the leader of a process group, and with the
# configured umask, user and group. `$!` is its PID. It inherits only PATH and LANG from the agent's environment.
# The command passes through a pipe, because a script with `pgrep -f` would find it in the arguments of a process.
start_script() { # check|background COMMAND ARGUMENT ...
  print_launcher "$@" | exec_shell_of_script &
}

print_launcher() { # check|background COMMAND ARGUMENT ...
  printf '{ exec </dev/null; set -- %s' "$1"
  shift
  for word in "$use_symlink_paths" "$@"; do
    insert_secrets_into_word || return # Without its closing brace, the shell runs nothing.
    printf " '"
    while [ "${word#*\'}" != "$word" ]; do
      printf "%s'\\\\''" "${word%%\'*}"
      word=${word#*\'}
    done
    printf "%s'" "$word"
  done
  printf '%s\n}\n' "$launcher"
}

exec_shell_of_script() {
  set -- /bin/sh
  if [ "$run_uid:$run_gid" != 0:0 ] && [ "$(id -u)" -eq 0 ]; then
    set -- setpriv --reuid "$run_uid" --regid "$run_gid" --groups "$run_gid" "$@"
  fi
  cd / || exit
  umask "$script_umask"
  # Pacemaker turns core dumps on for all its children. A service of systemd has them off by default.
  # shellcheck disable=SC3045 # dash and bash have these options
  ulimit -S -c 0
  restore_signals_at_exec
  # shellcheck disable=SC2086 # the option may be empty
  exec env ${signal_option:-} -i PATH="$PATH" ${LANG:+LANG="$LANG"} setsid "$@" 4>&- 7>&- 8>&- 9>&-
}

. parts/stored-secrets.sh

set -euo pipefail
export LC_ALL=C

# On every node, this directory holds the logs, the backup and the state files.
WORK_DIR=${KP_WORK_DIR:-/var/lib/kp2pcm/cluster}
set_work_dir() { WORK_DIR=$1; } # DIRECTORY

# This lock file keeps two kp2pcm scripts from changing a node at the same time.
LOCK_FILE=${KP_LOCK_FILE:-/run/kp2pcm.lock}

# `$KP_SSH NODE bash --norc -s` must start a shell on the node without a prompt, as root or as a user with sudo. A dead
# connection is dropped after 15 s. Connection sharing is off, because a shared connection has other timeouts.
# The log level hides the banner of sshd, which each command would print.
ssh_options='-o BatchMode=yes -o ControlPath=none -o LogLevel=ERROR'
ssh_options+=' -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3'
KP_SSH=${KP_SSH:-ssh $ssh_options}
# ~/.ssh/config may have a command and a terminal for interactive logins.
if [[ ${KP_SSH%% *} == ssh ]]; then KP_SSH="ssh -T -o RemoteCommand=none${KP_SSH#ssh}"; fi

# pcs would send its requests for the nodes to root's proxy. The package manager and ssh get the original value back.
node_bypass_proxy() { export original_no_proxy=${original_no_proxy-${no_proxy-}} no_proxy='*'; }
node_bypass_proxy

# Temporary files go to /run, so that a full or read-only disk cannot prevent a rollback.
if [[ -w /run ]]; then export TMPDIR=/run; fi

log_file=/dev/null problems=0 dry_run=no would_stop=

# Maps each command-line option to its value, or to `yes` if it takes none. Repeated values are joined by commas.
declare -A option=()

parse_options() {
  local name line
  while (($# > 0)); do
    name=${1#--}
    line=$(print_usage | grep -E -- "^  --$name( |\$)" || true)
    if [[ $1 == --help ]]; then
      print_usage
      printf '\nEnvironment: KP_WORK_DIR (logs and state files), KP_LOCK_FILE, KP_SSH (command that reaches a node).\n'
      exit 0
    elif [[ ! $1 =~ ^--[a-z0-9-]+$ || -z $line ]] || [[ $line =~ ^\ \ --[a-z-]+\ [A-Z] && $# -lt 2 ]]; then
      print_usage >&2
      exit 2
    elif [[ $line =~ ^\ \ --[a-z-]+\ [A-Z] ]]; then
      option[$name]=${option[$name]:+${option[$name]},}$2
      shift
    else
      option[$name]=yes
    fi
    shift
  done
  dry_run=${option["dry-run"]:-no}
  run_hook after_options
}

has_option() { [[ -n ${option[$1]:-} ]]; } # OPTION

print_usage() { usage && run_hook more_usage; }

validate_option() { # OPTION "WORD..."
  local word words=${option[$1]:-}
  option[$1]=${words// /,}
  for word in ${words//,/ }; do
    if [[ " $2 " != *" $word "* ]]; then
      echo "--$1 accepts only these values: $2" >&2
      exit 2
    fi
  done
}

# Prints a line and logs it. A closed terminal or a full disk does not stop the script. A line that begins with `+`
# describes a command, and is a detail for the log.
say() { # MESSAGE-TO-PRINT-AND-LOG
  if [[ $1 != '+ '* && $dry_run == no ]]; then printf '%s\n' "$*" 2>/dev/null || true; fi
  log "$*"
}

# Writes a detail to the log only. A dry run has no log, and prints it instead.
log() { # MESSAGE
  if [[ $dry_run == yes ]]; then printf '%s\n' "$*" 2>/dev/null || true; fi
  { printf '%(%F %T)T %s\n' -1 "$*" >>"$log_file"; } 2>/dev/null || true
}

# The script goes on after a warning. Some checks run in several steps, so a repeated warning goes only to the log.
shown_warnings=$'\n'
warn() {
  if [[ $shown_warnings == *$'\n'"$*"$'\n'* && $dry_run == no ]]; then log "Warning: $*" && return 0; fi
  shown_warnings+=$*$'\n'
  say "Warning: $*" >&2
}

# Reports something that makes the script fail.
alert() { say "!! $*" >&2; }

die() {
  alert "$*"
  exit 1
}

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then die "This script needs bash 4.4, not $BASH_VERSION."; fi

increment_problem_count() { problems=$((problems + 1)); }

problem() { # ERROR-MESSAGE-TO-REPORT
  increment_problem_count
  alert "$*"
}

exit_if_problems_found() { # STATE-OF-THE-CLUSTER
  if ((problems == 0)); then return 0; fi
  if [[ $dry_run == no ]]; then die "$problems problem(s). $1"; fi
  alert "A real run would stop here: $problems problem(s)."
  problems=0 would_stop=yes
}

# Every script reports its success with this function, so that none does so after a problem or a failed check.
finish() { # SUCCESS-MESSAGE
  if ((problems > 0)); then die "$problems check(s) failed."; fi
  say "$1"
}

finish_dry_run() { say "This was a dry run: nothing has been changed.${would_stop:+ A real run would stop at the lines with !! above.}"; }

quote_words() { # SHELL-WORD...
  local word words=()
  for word in "$@"; do
    if [[ ! $word =~ ^[A-Za-z0-9_@%+=:,./-]+$ ]]; then word=${word@Q}; fi
    words+=("$word")
  done
  printf '%s' "${words[*]}"
}

# Logs and runs a command that changes something. A dry run only prints it. The command must not print secrets.
run() { # COMMAND ARGUMENT...
  log_description_and_run "$(quote_words "$@")" "$@"
}

# The output goes to the log, and only lines of the form `[NODE] warn TEXT` are printed. If the command fails, its last
# lines go to standard error like the final message, because `kp2pcm run` keeps the order only within one stream.
log_description_and_run() { # DESCRIPTION COMMAND...
  local output line status=0
  say "+ $1"
  if [[ $dry_run == yes ]]; then return 0; fi
  # Run the command, and remove XML lines from its output. A tool that rejects a CIB prints it, including passwords.
  output=$("${@:2}" 2>&1 </dev/null | sed -uE '/^ *([0-9]+ +)?</d' | { tee -a "$log_file" 2>/dev/null || true; }) ||
    status=$?
  if ((status != 0)); then
    { echo "This command has failed: $1" && printf %s "${output:+$output$'\n'}" | tail -n 25; } >&2 2>/dev/null || true
    return "$status"
  fi
  while read -r line; do
    if [[ $line =~ ^(([^ ]+)\ )?warn\ (.*) ]]; then warn "${BASH_REMATCH[2]:+${BASH_REMATCH[2]}: }${BASH_REMATCH[3]}"; fi
  done <<<"$output"
}

print_advice_on_ssh() { # SCRIPT
  if [[ -n ${KP_RUN:-} ]]; then echo "Check the connection from your workstation." && return 0; fi
  echo "Run this script from your workstation, which needs no ssh between the nodes: kp2pcm run $1. Or let root log" \
    "in there without a prompt, also as an account with passwordless sudo (KP_SSH)."
}

confirm() { # QUESTION [TEXT-AFTER-A-REFUSAL]
  local answer
  if [[ ${option[yes]:-$dry_run} == yes ]]; then return 0; fi
  if [[ ! -t 0 ]]; then die "$1 There is no terminal to read the answer from. Add --yes."; fi
  read -r -p "$1 Type yes to continue: " answer || true
  if [[ $answer != yes ]]; then die "Not confirmed.${2:-}"; fi
}

take_lock_and_open_log() { # SCRIPT
  if [[ $dry_run == yes ]]; then return 0; fi
  if ((EUID != 0)); then die "Run this script as root."; fi
  # The backup contains passwords, so only root may read new files.
  umask 077
  { mkdir -p "$WORK_DIR" && chmod 700 "$WORK_DIR"; } || warn "The directory $WORK_DIR is not writable."
  exec 9>>"$LOCK_FILE"
  # Wait up to 90 s for the lock, because a command that an interrupted script has started may still hold it.
  if ! flock -w 90 9; then die "Another kp2pcm script is running on this node. It holds $LOCK_FILE."; fi
  # Write a unique token into the lock file, so that this script can tell its own lock from another script's lock.
  lock_token="$(uname -n) $$ $RANDOM$RANDOM"
  printf '%s\n' "$lock_token" >"$LOCK_FILE"
  log_file=$WORK_DIR/$1.log
  say "Running $1.sh of plan $PLAN_ID. The log is in $log_file"
}

# Exits if another kp2pcm script holds the lock on any node. If two scripts start at the same moment, both exit.
check_no_concurrent_kp2pcm_script() {
  local busy
  busy=$(on_nodes "${nodes[*]}" node_report_lock_held_by_another_script "$LOCK_FILE" "$lock_token" 2>/dev/null | xargs || true)
  if [[ -n $busy ]]; then die "Another kp2pcm script is running on $busy. Nothing has been changed."; fi
}

node_report_lock_held_by_another_script() { # FILE TOKEN
  if [[ ! -e $1 || $(<"$1") == "$2" ]]; then return 0; fi
  # Only exit status 1 of flock means that the lock is held.
  flock -n "$1" true || (($? != 1)) || echo
}

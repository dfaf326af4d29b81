set -euo pipefail
export LC_ALL=C

# The logs, the backup and the notes about the cluster, on every node.
WORK_DIR=${KP_WORK_DIR:-/var/lib/kp2pcm/cluster}
work_in() { WORK_DIR=$1; } # DIRECTORY

# Held while a script of kp2pcm runs on a node, whatever its plan.
LOCK_FILE=${KP_LOCK_FILE:-/run/kp2pcm.lock}

# How another node is reached: `$KP_SSH NODE bash --norc -s` must start a shell there without prompting, of root or of a
# user with sudo. If the node fails, the connection is dropped after 15 s; a shared one would have the limits of others.
ssh_options='-o BatchMode=yes -o ControlPath=none'
ssh_options+=' -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3'
KP_SSH=${KP_SSH:-ssh $ssh_options}

# A full or read-only disk must not stop the way back.
if [[ -w /run ]]; then export TMPDIR=/run; fi

log_file=/dev/null problems=0 dry_run=no

# As the lines of `usage` have them: `yes`, or the value. Of one that is given twice both stay, with a comma.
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
    elif [[ $1 != --* || -z $line ]] || [[ $line =~ ^\ \ --[a-z-]+\ [A-Z] && $# -lt 2 ]]; then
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
  run_all "${hooks[after_options]}"
}

print_usage() { run_all "usage ${hooks[more_usage]}"; }

check_words() { # OPTION "WORD..."
  local word words=${option[$1]:-}
  option[$1]=${words// /,}
  for word in ${words//,/ }; do
    if [[ " $2 " != *" $word "* ]]; then
      echo "--$1 accepts only these values: $2" >&2
      exit 2
    fi
  done
}

# A terminal that has gone away, or a full disk, stops nothing.
say() {
  printf '%s\n' "$*" 2>/dev/null || true
  { printf '%(%F %T)T %s\n' -1 "$*" >>"$log_file"; } 2>/dev/null || true
}

warn() {
  say "!! $*" >&2
}

die() {
  warn "$*"
  exit 1
}

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then die "This script needs bash 4.4, not $BASH_VERSION."; fi

count_problem() { problems=$((problems + 1)); }

problem() {
  count_problem
  warn "$*"
}

stop_at_problems() { # WHAT-HAS-BEEN-DONE
  if ((problems == 0)); then return 0; fi
  if [[ $dry_run == no ]]; then die "$problems problem(s). $1"; fi
  warn "A real run would stop here: $problems problem(s)."
  problems=0
}

quoted() {
  local word words=()
  for word in "$@"; do
    if [[ ! $word =~ ^[A-Za-z0-9_@%+=:,./-]+$ ]]; then word=${word@Q}; fi
    words+=("$word")
  done
  printf '%s' "${words[*]}"
}

# For all that changes something; its output is in the log, so it must have no secret.
run() {
  doing "$(quoted "$@")" "$@"
}

doing() { # SENTENCE COMMAND...
  say "+ $1"
  if [[ $dry_run == yes ]]; then return 0; fi
  # A tool that refuses a configuration prints it, with passwords, and perhaps with numbers of lines.
  "${@:2}" 2>&1 </dev/null | sed -uE '/^ *([0-9]+ +)?</d' | { tee -a "$log_file" || true; }
}

# Functions that any part adds to a step. Preflight: `more_needs`. Cluster: `cluster_ready`. Cutover: `before_stop` of
# Keepalived, also in preflight; `after_stop`; `when_managed`, also after an interruption; `as_if`, which print options
# for crm_simulate. Checks: `place_checks`, also while a node is on standby; `more_checks`. Rollback: `before_return` of
# the addresses; `holders_started`, before Keepalived starts on the other nodes; `after_return`; `at_end`.
# Every script: `more_usage`, and `after_options`.
declare -A hooks=([more_needs]='' [cluster_ready]='' [before_stop]='' [after_stop]='' [when_managed]='' [as_if]=''
  [place_checks]='' [more_checks]='' [before_return]='' [holders_started]='' [after_return]='' [at_end]=''
  [more_usage]='' [after_options]='')

run_all() { # "FUNCTION..."
  local each
  for each in $1; do "$each"; done
}

confirm() { # QUESTION
  local answer
  if [[ ${option[yes]:-$dry_run} == yes ]]; then return 0; fi
  if [[ ! -t 0 ]]; then die "$1 There is no terminal to read the answer from. Add --yes."; fi
  read -r -p "$1 Type yes to continue: " answer
  if [[ $answer != yes ]]; then die "Not confirmed."; fi
}

open_work_directory() { # SCRIPT
  if [[ $dry_run == yes ]]; then return 0; fi
  if ((EUID != 0)); then die "Run this script as root."; fi
  # Copies of the configuration have passwords in them.
  umask 077
  { mkdir -p "$WORK_DIR" && chmod 700 "$WORK_DIR"; } || warn "The directory $WORK_DIR is not writable."
  exec 9>>"$LOCK_FILE"
  # A command of a run that was killed may still be on its way.
  if ! flock -w 90 9; then die "Another kp2pcm script is running on this node. It holds $LOCK_FILE."; fi
  # A node may be this one by another name.
  lock_token="$(uname -n) $$ $RANDOM$RANDOM"
  printf '%s\n' "$lock_token" >"$LOCK_FILE"
  log_file=$WORK_DIR/$1.log
  say "Running $1.sh of plan $PLAN_ID. The log is in $log_file"
}

# Each run has locked its own node before: of two that begin at the same moment both stop.
check_no_other_run() {
  local busy
  busy=$(on_each "${nodes[*]}" node_is_busy "$LOCK_FILE" "$lock_token" 2>/dev/null | xargs || true)
  if [[ -n $busy ]]; then die "Another kp2pcm script is running on $busy. Nothing has been changed."; fi
}

# An empty line if another run holds the lock.
node_is_busy() { # FILE TOKEN
  if [[ ! -e $1 || $(<"$1") == "$2" ]]; then return 0; fi
  # Only 1 is a lock that is held.
  flock -n "$1" true || (($? != 1)) || echo
}

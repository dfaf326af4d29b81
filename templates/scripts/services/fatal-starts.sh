# The agents nginx, Filesystem and exportfs answer "not configured" for some causes that concern only one node. Pacemaker
# then stops the resource and its VIPs on all nodes, unless a wrapper of kp2pcm runs the agent. Even with the wrapper,
# that node cannot take over. This part looks for these causes on every node.
add_hook preflight report_causes_of_fatal_starts
add_hook more_checks check_causes_of_fatal_starts

# An update goes on in spite of a cause, because it may be the way to remove it.
# shellcheck disable=SC2154 # only migrate.sh sets `changing`, and only migrate.sh calls this function
report_causes_of_fatal_starts() {
  local text
  while read -r text; do
    if [[ $changing == yes ]]; then warn "$text"; else problem "$text"; fi
  done < <(list_causes_of_fatal_starts "$changing")
}

check_causes_of_fatal_starts() {
  local text
  while read -r text; do report_failed_check "$text"; done < <(list_causes_of_fatal_starts yes)
}

list_causes_of_fatal_starts() { # yes|no, whether Pacemaker already runs the resources
  local id node cause path words agent effect
  for id in "${planned_ids[@]}"; do
    path=${parameter_of["$id directory"]:-}
    agent=${plan["agent $id"]:-}
    effect='may stop on all nodes, together with its VIPs'
    if [[ $agent == ocf:kp2pcm:* ]]; then effect='cannot start on that node'; fi
    case ${agent/:kp2pcm:/:heartbeat:} in
      ocf:heartbeat:nginx)
        words=(node_find_missing_nginx_files "${parameter_of["$id httpd"]:-nginx}" "${parameter_of["$id configfile"]:-}"
          "${parameter_of["$id status10url"]:-}")
        ;;
      ocf:heartbeat:Filesystem) words=(node_find_mount_below "${path%/}" "$1") ;;
      ocf:heartbeat:exportfs)
        if is_on_planned_disk "$path"; then continue; fi
        words=(node_find_missing_directory "$path")
        ;;
      *) continue ;;
    esac
    for node in "${reachable_nodes[@]}"; do
      if [[ -n ${plan["avoids ${plan["group $id"]:-$id-clone} $node"]:-} ]]; then continue; fi
      cause=$(on_node "$node" "${words[@]}") || true
      if [[ -n $cause ]]; then echo "$node: $cause Until then, $id $effect."; fi
    done
  done
}

# True if the directory may be on a disk that the cluster mounts, so that it need not exist on a standby node.
is_on_planned_disk() { # DIRECTORY
  local id disk
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:@(heartbeat|kp2pcm):Filesystem ]]; then continue; fi
    disk=${parameter_of["$id directory"]:-}
    if [[ $1/ == "${disk%/}"/* || $(realpath -m -- "$1")/ == "${disk%/}"/* ]]; then return 0; fi
  done
  return 1
}

node_find_missing_nginx_files() { # PROGRAM CONFIGURATION STATUS-URL
  local file=$2
  if [[ -z $file ]]; then file=$("$1" -V 2>&1 | sed -n 's/.*--conf-path=\([^ ]*\).*/\1/p') || true; fi
  if [[ -n $file && ! -f $file ]]; then
    echo "$file does not exist. Create it."
  elif [[ -n $3 ]] && ! command -v wget curl >/dev/null; then
    echo "the agent nginx needs wget or curl to request $3. Install one of them."
  fi
}

# The node that has mounted the disk matters only before the cutover, which runs the agent's start there.
node_find_mount_below() { # DIRECTORY yes|no, whether Pacemaker already runs the resource
  local target
  if [[ -z $1 ]] || { [[ $2 == yes ]] && mountpoint -q -- "$1"; }; then return 0; fi
  while read -r target; do
    if [[ $target == "$1"/* ]]; then echo "$target is mounted below $1. Unmount it." && return 0; fi
  done < <(findmnt --list --noheadings --output TARGET --types norpc_pipefs)
}

node_find_missing_directory() { # DIRECTORY
  if [[ ! -e $1 ]]; then echo "the exported directory $1 does not exist. Create it."; fi
}

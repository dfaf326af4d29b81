# True if the resource no-accept drops packets to the VIP on the node.
does_plan_drop_vip() { # VIP NODE
  local id word words section=default
  local -A lists=([default]='')
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:no-accept ]]; then continue; fi
    # The addresses after @NODE replace the first addresses on that node.
    read -ra words <<<"${parameter_of["$id addresses"]//\'/}"
    for word in "${words[@]}"; do
      if [[ $word == @* ]]; then section=$word lists[$word]=''; else lists[$section]+=" ${word%%\%*} "; fi
    done
  done
  [[ ${lists["@$2"]-${lists[default]}} == *" ${parameter_of["$1 ip"]} "* ]]
}

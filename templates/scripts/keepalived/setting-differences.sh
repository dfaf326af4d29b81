# Prints the differences between this node's keepalived.conf and the settings that the plan assumes, one in each line.
# The assumed setting `peer` means that the plan was made from the file of another node. Settings such as
# `priority 91 to 149 (preempt, nopreempt)` then say with which priorities and modes the plan is right.
# Prints `unreadable` if the file cannot be compared. The arguments of commands are not printed, as they may be secret.
node_list_setting_differences() { # UNIT ASSUMED-SETTINGS
  local found
  if ! found=$(node_list_keepalived_settings "$1"); then echo unreadable && return 0; fi
  printf '%s\n' "$2" "$found" | awk -F '\t' '
    $0 == "peer" { peer = 1; next }
    NF > 0 {
      side[++count] = NF == 1 ? "plan" : "node"; place[count] = $1
      block[count] = substr($NF, 1, index($NF, " > ") - 1); text[count] = substr($NF, index($NF, " > ") + 3)
      # A static entry has no keyword, although a rule can begin with the word priority.
      split(text[count], word, " "); keyword[count] = block[count] ~ /^static_/ ? "" : word[1]
      has[side[count], block[count]]; value[side[count], block[count], word[1]] = word[2]
      if (word[1] ~ /^track_/) tracked[word[3]]
      if (NF == 1 && text[count] ~ /^priority [^(]* [(].*[)]$/ && peer) ranges[block[count]] = ranges[block[count]] " or " text[count]
      if (text[count] ~ /^state MASTER/) states[side[count], block[count], word[3] == "keeps"]
      if (NF == 1) owner[text[count]] = block[count]
      if (NF == 1 && index($0, "********")) secret[block[count], word[1]] = 1
    }
    # An instance or a sync group may have another name on this node. Its virtual_router_id or its members identify it.
    function match_names(by, at, name) {
      for (at = 1; at <= count; at++) {
        if (side[at] == "plan" || keyword[at] != by) continue
        name = "vrrp_instance " substr(text[at], 9)
        if (by == "group" && name in alias) text[at] = "group > " substr(alias[name], 15)
        if (("plan", block[at]) in has || !(text[at] in owner) || ("node", owner[text[at]]) in has) continue
        alias[block[at]] = owner[text[at]]
      }
    }
    # A MASTER has priority 255 by default. It usually ignores nopreempt and preempt_delay.
    function compare_priorities(name, local, master, own, mode, list, at) {
      master = ("node", local, 0) in states
      own = ("node", local, "priority") in value ? value["node", local, "priority"] + 0 : master ? 255 : 100
      mode = ("node", local, "nopreempt") in value && own < 255 ? "nopreempt" : value["node", local, "preempt_delay"] + 0 ? "preempt_delay" : "preempt"
      if (master && !(("plan", name, 1) in states)) mode = "preempt"
      for (at = split(ranges[name], list, " or "); at > 1; at--)
        if (split(list[at], word, " ") && list[at] ~ "[( ]" mode "[,)]" && own >= word[2] + 0 && own <= word[4] + 0) return
      print "this node has: " local " > priority " own " (" mode "), but the plan assumes " substr(ranges[name], 5)
    }
    END {
      match_names("virtual_router_id"); match_names("group")
      for (at = 1; at <= count; at++) {
        name = side[at] == "node" && block[at] in alias ? alias[block[at]] : block[at]
        if (side[at] == "node" && name in ranges && !compared[name]++) compare_priorities(name, block[at])
        if (keyword[at] ~ /^(state|virtual_router_id)$/) continue
        if (peer && keyword[at] ~ /^(priority|nopreempt|preempt_delay)$/) continue
        if (split(name, word, " ") == 2 && word[1] ~ /script|track/ && !(word[2] in tracked)) continue
        # These spellings mean the same: a VIP with or without the interface of its instance, or with /32 or /128.
        line = text[at] " "; device = " dev " value[side[at], block[at], "interface"] " "
        if (line ~ /^virtual_ipaddress/) {
          start = index(line, device)
          if (start) line = substr(line, 1, start) substr(line, start + length(device))
          sub(line ~ /> [0-9.]+\// ? "/32 " : "/128 ", " ", line)
        }
        if (secret[name, keyword[at]]) line = keyword[at]
        key[at] = name " > " line; seen[side[at], key[at]]
      }
      for (at = 1; at <= count; at++) {
        if (!(at in key) || (side[at] == "plan" ? "node" : "plan", key[at]) in seen) continue
        if (side[at] == "plan") { print "the plan assumes: " block[at] " > " text[at]; continue }
        if (keyword[at] ~ /notify|^script$/ && match(text[at], /^[^ ]+ [^ =]*./) && RLENGTH < length(text[at]))
          text[at] = substr(text[at], 1, RLENGTH) "..."
        if (block[at] ~ /^static_/) text[at] = text[at] " (the plan does not restore it after a reboot)"
        print place[at] " has: " block[at] " > " text[at]
      }
    }'
}

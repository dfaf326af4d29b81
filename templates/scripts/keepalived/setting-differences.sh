# Prints the differences between this node's keepalived.conf and the settings that the plan assumes, one in each line.
# The assumed setting `peer` means that the plan was made from the file of another node. The priority, nopreempt and
# preempt_delay may then differ, unless that changes which node the VIPs prefer, or a weight would no longer move them.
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
      if (NF == 1 && word[1] ~ /^track_/) entry[count] = word[3]
      if (NF == 1 && block[count] ~ /script|track/)
        defined[substr(block[count], index(block[count], " ") + 1)] = block[count]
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
    function priority(of, name) { return (of, name, "priority") in value ? value[of, name, "priority"] + 0 : 100 }
    function stays(of, name) { return (of, name, "nopreempt") in value && value[of, name, "state"] != "MASTER" }
    # The weight of an entry overrides that of its definition. A tracked file has the weight 1 by default.
    function has_weight(name, at, weight) {
      for (at in entry) {
        if (block[at] != name && block[at] != owner["group > " substr(name, 15)]) continue
        weight = keyword[at] == "track_file"
        if (("plan", defined[entry[at]], "weight") in value) weight = value["plan", defined[entry[at]], "weight"]
        if (match(text[at], / weight /)) weight = substr(text[at], RSTART + RLENGTH)
        if (weight + 0) return 1
      }
    }
    # The plan gives a peer a lower priority if the translated file has state MASTER, and the same priority otherwise.
    function compare_priorities(name, local, given, own, lower) {
      given = priority("plan", name); own = priority("node", local)
      lower = value["plan", name, "state"] == "MASTER" || given == 255
      if (own > given ? lower || !stays("node", local) : own < given && !lower && !stays("plan", name))
        print "this node has: " local " > priority " own ", but the plan assumes " (lower ? "less than " : "") given
      if (stays("plan", name) && !stays("node", local) && has_weight(name))
        print "the plan assumes: " name " > nopreempt. Without it, a weight moves the VIPs here,",
          "which the cluster would not do (KP304)."
    }
    END {
      match_names("virtual_router_id"); match_names("group")
      for (at = 1; at <= count; at++) {
        name = side[at] == "node" && block[at] in alias ? alias[block[at]] : block[at]
        if (peer && side[at] == "node" && ("plan", name, "virtual_router_id") in value && !compared[name]++)
          compare_priorities(name, block[at])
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

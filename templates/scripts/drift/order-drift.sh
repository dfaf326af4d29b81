# This part notices an added order between a group and a cloned service. It uses the arrays of the part plan-drift.
add_hook drift_checks report_orders_that_form_cycles

# Pacemaker stops all instances of a clone before it starts any. So such an order forms a cycle with that of the plan as
# soon as the group moves, and Pacemaker then does nothing at all.
report_orders_that_form_cycles() {
  local id added own first second sequence
  while read -r id added; do
    if [[ " ${planned[constraints]} " == *" $id "* ]]; then continue; fi
    sequence=
    for first in $added; do sequence+=" ${live["parent $first"]:-$first} "; done
    for own in ${planned[constraints]}; do
      read -r first second <<<"${planned["constrained $own"]}"
      if [[ $own:$sequence == *"-stops-after-move-of-$first:"*" $first "*" $second "* ||
        ${second:+$own}:$sequence == *-after-?(move-of-)"$first:"*" $second "*" $first "* ]]; then
        report_failed_check "the order $id forms a cycle with the order $own of the plan, which can block every" \
          "move of the VIPs. The plan already orders $first and $second. Run: pcs constraint delete $id"
        break
      fi
    done
  done < <(cibadmin --query --scope constraints | node_read_xml '
    /<rsc_order / { line = value("id") " " value("first") " " value("then") }
    /<rsc_order / && value("then-action") value("symmetrical") == "stopfalse" { line = "" }
    /<resource_ref / && line != "" { line = line " " value("id") }
    /<rsc_order .*\/>|<\/rsc_order>/ && line != "" { print line; line = "" }')
}

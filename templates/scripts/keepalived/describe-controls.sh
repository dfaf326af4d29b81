# Prints a problem for each control of Keepalived whose kind is among the lost ones, unless its place is accepted.
# Most other findings are warnings. The remedies are those of KP730 to KP732, and KP736. `\n` stands for a line break.
node_describe_keepalived_controls() { # UNIT LOST-KIND... ACCEPTED-PLACE...
  local kind subject place name check found severity mentions=''
  found=$(node_find_keepalived_controls "$1" < <(node_expand_keepalived_conf "$1" 2>/dev/null))
  while read -r kind subject place && [[ -n $kind ]]; do
    if [[ $kind != bound && $kind != requires ]]; then subject=SERVICE; fi
    name=chk_${subject//[^A-Za-z0-9]/_}
    check="\n   vrrp_script $name {\n     script \"/usr/bin/systemctl is-active --quiet $subject\"\n   }"
    check+="\n   track_script { # in each vrrp_instance\n     $name\n   }"
    if [[ " ${*:2} " != *" $kind "* ]]; then kind=harmless-$kind; fi
    if [[ " $* " == *" $place "* || " $* " == *" $place=$subject "* ]]; then severity=warn; else severity=problem; fi
    case $kind in
      harmless-revives | harmless-boots)
        echo "warn $place starts Keepalived, which must stay stopped. Remove that command at the cutover."
        ;;
      harmless-requires)
        echo "warn $place stops Keepalived together with $subject. Only a requested stop or restart moves the VIPs" \
          "today, and that ends at the cutover. Add this check only if the VIPs need this service:$check"
        ;;
      harmless-mentions) mentions+=", $place" ;;
      harmless-unfinished)
        echo "warn The search for jobs that control Keepalived did not finish. Repeat it, or read the jobs yourself."
        ;;
      harmless-*) ;;
      restart | revives)
        echo "$severity $place restarts Keepalived after a script has stopped it, but nothing would end the standby" \
          "of that node. Let a check fail with exit 1 in place of the stop, and track it in each vrrp_instance" \
          "without a weight. (KP731)"
        ;;
      bound)
        echo "$severity $place stops Keepalived together with $subject. That failover would be lost." \
          "Add this check:$check"
        ;;
      *)
        echo "$severity $place stops or restarts Keepalived. That failover would be lost. For planned work, use" \
          "pcs node standby and pcs node unstandby from the cutover on. Otherwise test the same in a check, as" \
          "this one does for the unit SERVICE. Then remove that job or command:$check"
        ;;
    esac
  done <<<"$found"
  if [[ -n $mentions ]]; then
    echo "warn These jobs name Keepalived: ${mentions#, }. If a job asks for its role or whether it runs, the answer" \
      "is wrong after the cutover. Test for the VIP instead: test -n \"\$(ip -o address show to VIP)\""
  fi
}

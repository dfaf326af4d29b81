# Clusters created by earlier kp2pcm releases call the VIP agent by its old names, `address` and `addresses`. This code
# keeps the defaults and the parameters that the agent had under those names.

case $agent in
  address) preferred_lft=${preferred_lft:-forever} ;;
  addresses) ip=${OCF_RESKEY_addresses:-} length4='' length6='' nodad=' nodad' ;;
esac

is_legacy_multi_vip_agent() {
  [ "$agent" = addresses ]
}

print_metadata_for_addresses() {
  print_parameter addresses string required 'VIPs' \
    'IPv4 and IPv6 addresses with their prefix lengths, separated by spaces, such as 192.0.2.10/24. Write 192.0.2.10/24%eth1 for
an address on an interface other than nic.'
}

# Keepalived runs again, and keeps the static addresses, routes and rules itself. Every plan has this part, because an
# update can add such entries without changing the plan ID.
add_hook at_end remove_static_network_service

remove_static_network_service() { run on_nodes "${reachable_nodes[*]}" node_remove_static_network_service; }

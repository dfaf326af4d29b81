# Up to kp2pcm 0.6.0, PostgreSQL and Redis ran under the distribution's agents, without a wrapper. This part helps an
# update to put the wrapper in between while the servers keep running.
add_hook before_update_simulation adopt_servers_in_simulation
add_hook after_update remove_files_of_earlier_agents

# The update erases the history of such a resource, and the wrapper then finds the servers running. With the history of
# another agent, the simulation would restart them.
adopt_servers_in_simulation() {
  local database
  for database in $(list_guarded_databases); do
    sed -i -E "s/(<lrm_resource id=\"$database\"[^>]* provider=\")heartbeat/\1kp2pcm/g" "$scratch/first.xml"
  done
}

# These drop-ins kept a node with a crashed PostgreSQL out of the cluster. The wrapper recovers such a server.
remove_files_of_earlier_agents() {
  local database
  for database in $(list_guarded_databases); do
    on_nodes "${reachable_nodes[*]}" node_remove_files_of_earlier_agents "$database"
  done
}

node_remove_files_of_earlier_agents() { # DATABASE
  # Up to 0.8.0, these files said whether Redis had saved its data. Nothing keeps them true any more.
  rm -f "/var/lib/kp2pcm/$1".{saved,lost}
  if [[ -n $(rm -fv /etc/systemd/system/*.service.d/kp2pcm-{crashed,standby}-"$1".conf) ]]; then
    systemctl daemon-reload
  fi
}

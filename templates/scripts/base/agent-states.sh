# Names the files in which an agent keeps its state. The agents and the scripts share this function. Running clusters
# have these files, so the names cannot change. An agent may add any suffix to state_file.
# shellcheck disable=SC2034 # nobody uses all of these variables
node_name_agent_states() { # AGENT RESOURCE
  state_folder=${HA_RSCTMP:-/run/resource-agents}
  case $1 in
    # With this name, the stop of either check agent sees that the attribute is in use.
    track-script) state_file=$state_folder/track-$2.state.script.state ;;
    promote-secondaries) state_file=$state_folder/kp2pcm-$1-$2.state ;;
    pgsqlms | redis) state_file=$state_folder/$2.server ;;
    *) state_file=$state_folder/$1-$2.state ;;
  esac
  adopted_file=$state_folder/$1-$2.state.adopted kept_file=$state_folder/kp2pcm-kept-$2
  earlier_check_file=$state_folder/track-$2.state announcer_pid_file=$state_folder/$1-$2.pid
  notify_folders=$state_folder/kp2pcm-notify process_folder=$state_folder/kp2pcm-fifo-$2
  retry_folder=$state_folder/kp2pcm-retry standby_prefix=$state_folder/kp2pcm-standby
  value_prefix=$state_folder/kp2pcm-value- expiry_prefix=$state_folder/kp2pcm-expires- # An attribute follows.
}

# Prints the path that the next start of Keepalived gets with -f or --use-file, if there is one.
node_find_config_file() { # UNIT
  node_list_keepalived_arguments "$1" | node_read_keepalived_option f use-file
}

# Prints the messages of keepalived --config-test, without duplicates. That option exists since Keepalived 2.0.4.
node_test_keepalived_config() { # UNIT
  local file
  file=$(node_find_config_file "$1")
  { keepalived --config-test ${file:+--use-file="$file"} 2>&1 || true; } | sort -u
  # Keepalived accepts a copy from kp2pcm collect --mask-secrets, but would drop the adverts of a node with the real
  # password. The word "missing" makes rollback.sh stop, unless the backup has the same line, as in a rehearsal.
  grep -RlsE "^[^#!]*(KP2PCM_MASKED|(pass|password|=)[[:blank:]\"]*[M']ASK[a-z0-9]{4})" /etc/keepalived ${file:+"$file"} |
    sort -u | sed 's/.*/a secret is missing in &, which is a masked copy. Put the real secret back./' || true
}

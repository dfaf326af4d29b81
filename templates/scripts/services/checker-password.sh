# kp2pcm writes no password into the file of the health checker, which includes a file of the user instead.
add_hook risks report_missing_checker_password

report_missing_checker_password() {
  local node file=/etc/keepalived/keepalived-checker.secret
  for node in $(
    # shellcheck disable=SC2317 # install_plan_files calls it
    install_file() { if [[ $(cat) == *"include $file"* ]]; then echo "${3:-${nodes[*]}}"; fi; }
    install_plan_files
  ); do
    if ! is_reachable "$node" || on_node "$node" grep -qsE '^\s*password\s+\S' "$file"; then continue; fi
    # The risk is not new if the running checker already includes the file.
    if on_node "$node" grep -qsF "$file" "${file%.*}.conf"; then set -- "$node"; else set --; fi
    report_risk KP779 "$node: the health checker lacks the password of its key, and would remove the real servers with \
SSL_GET. Copy the line with password from the SSL block of keepalived.conf into $file, and let only root read it." "$@"
  done
}

// Runs the migrate.sh that releases up to 1.0.0 wrote with `--plain`.

/**
 * Returns the shell commands that run that script in the working directory. It has no options, so they type the password
 * for `pcs host auth`, and "yes" for each question. An answer that came early would be read by another command.
 */
export const answeredPlainMigration = `: >/root/output; rm -f /root/ended
  type_answers() {
    local typed=0
    until [[ -e /root/ended ]]; do
      while read -r prompt; do
        if [[ $prompt == Password* ]]; then echo password; else echo yes; fi
        typed=$((typed + 1))
      done < <(grep -oE 'Password:|Type yes' /root/output | tail -n "+$((typed + 1))")
      sleep 0.3
    done
  }
  bash migrate.sh < <(type_answers 2>/dev/null) 2>&1 | tee /root/output
  status=\${PIPESTATUS[0]}; touch /root/ended; exit "$status"`;

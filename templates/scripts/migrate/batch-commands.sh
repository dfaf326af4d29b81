# With many pcs commands, the part run-commands saves time by running them all in one process.
add_hook run_queue run_commands_in_one_process

run_commands_in_one_process() { printf '%s\0' "$@" | run_commands "$(type -P pcs)"; } # NUMBER-OF-WORDS PROGRAM WORD...

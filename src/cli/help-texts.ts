/** The two most common invocations, for the help and the short usage text. */
export const examples = `  kp2pcm -o migration/ lb1=lb1.conf lb2=lb2.conf    write all scripts and the report
  kp2pcm lb1=lb1.conf lb2=lb2.conf > migrate.sh     write only migrate.sh
`;

/** The text that `--help` prints after the list of commands. */
export const helpFooter = `
Settings in kp2pcm.yaml take precedence over the defaults above. An existing output directory
keeps its cluster name, --agents, --addresses and --plain until you set them again.

Examples:
${examples}
Exit codes:
  0   success
  1   a difference was found, a rehearsal failed, or --strict, --fail-on or --fail-on-risk failed
  2   the command line is not valid, or the output cannot be written
  3   the configuration cannot be translated
  4   something that collect, run, verify or rehearse needs is missing or has failed
  70  a bug in kp2pcm
Once run has started a script, it exits with the code of that script.`;

/** The main uses, with which the help and the short usage text begin. */
export const examples = `Translate one file:
  kp2pcm keepalived.conf > migrate.sh                 write only the migration script

Migrate a cluster in production:
  kp2pcm collect admin@lb1 admin@lb2                  read the nodes with ssh
  kp2pcm -o migration/ lb1/ lb2/                      write the scripts and the report
  kp2pcm run migration/migrate.sh --install           migrate, after your review
`;

/** The text that `--help` prints after the list of commands. */
export const helpFooter = `
Settings in kp2pcm.yaml take precedence over the defaults above. An existing output directory
keeps all its options, until you give another value or remove them with --unset.

Exit codes:
  0   success
  1   a difference was found, a rehearsal failed, or --strict, --fail-on or --fail-on-risk failed
  2   the command line is not valid, or the output cannot be written
  3   the configuration cannot be translated
  4   something that collect, run, verify or rehearse needs is missing or has failed
  70  a bug in kp2pcm
Once run has started a script, it exits with the code of that script.`;

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot } from '../../require-tool.ts';
import { runIsolatedScript } from '../isolated-script.ts';

/** Returns the lines of check.sh for a database without a primary. Each attribute is given as its lines `NODE VALUE`. */
function explain(
  state: { copy: string; promotion: string; running: string; trouble?: string; contents?: string },
  agent = 'redis',
): string[] {
  const code = `list_guarded_databases() { echo redis; }
nodes=(db1 db2) plan['agent redis']=ocf:kp2pcm:${agent}
list_promoted_nodes() { :; }
report_failed_check() { echo "$*"; }
say() { echo "$*"; }
crm_resource() { for node in ${state.running}; do echo "resource redis is running on: $node"; done; }
list_values_of_node_attribute() {
  case $1 in *-copy) printf '${state.copy}' ;; *-trouble) printf '${state.trouble ?? ''}' ;;
    *-contents) printf '${state.contents ?? ''}' ;; *) printf '${state.promotion}' ;; esac
}
explain_missing_primaries`;
  return runIsolatedScript(getFixturePlan('replicated/redis'), 'check.sh', code).trimEnd().split('\n');
}

const bothKnowDb1 = 'db1 7 db1\\ndb2 7 db1\\n';

describe.skipIf(!requireRoot('namespaces'))('check.sh, for a database without a primary,', () => {
  it('names the cause, then the harmless remedy, and last the command that loses data', () => {
    const trouble = 'db1 has ended unexpectedly\\n';
    expect(
      explain({ copy: 'db1 current\\ndb2 old\\n', promotion: bothKnowDb1, running: 'db2', trouble }),
    ).toEqual([
      'the server of redis on db1 has ended unexpectedly',
      expect.stringMatching(
        /stopped on db1\..* run: crm_resource --wait .*; pcs resource cleanup redis-clone$/,
      ),
      expect.stringMatching(/^redis has no primary, and the cluster waits/),
      expect.stringMatching(/^RISKY .*LOSE the writes.* --node db2 --name redis-copy --update accepted$/),
    ]);
  });

  it('offers no loss while all servers are stopped', () => {
    expect(explain({ copy: 'db1 current\\ndb2 old\\n', promotion: bothKnowDb1, running: '' })).toEqual([
      expect.stringMatching(
        /stopped on db1 and db2\..* run: crm_resource --wait .*; pcs resource cleanup redis-clone$/,
      ),
    ]);
  });

  const restarted = { copy: 'db1 old\\ndb2 old\\n', promotion: bothKnowDb1, running: 'db1 db2' };

  it.each([
    ['is about as new', '5 0 1000', '6 0 1003', 'db1'],
    ['has an older append-only file', '5 0 1000', '5 0 1060', 'db2'],
    ['has an older snapshot', '5 700 0', '5 900 0', 'db2'],
    ['is empty', '0 0 0', '5 900 0', 'db2'],
  ])('shows each copy of Redis, and one command, if the last primary %s', (_, last, other, choice) => {
    expect(explain({ ...restarted, contents: `db1 ${last}\\ndb2 ${other}\\n` })).toEqual([
      expect.stringContaining('waits until you choose a copy'),
      expect.stringMatching(/on db1 \(the last known primary\) has \d keys/),
      expect.stringMatching(/on db2 has \d keys/),
      expect.stringContaining(`run: attrd_updater --node ${choice} `),
    ]);
  });

  it('proposes no copy of Redis while a server still loads', () => {
    const output = explain({ ...restarted, contents: 'db2 5 0 1000\\n' }).join('\n');
    expect(output).toMatch(/on db1 .* is unknown/);
    expect(output).not.toContain('accepted');
  });

  it('tells the last primary of PostgreSQL, which has booted alone, when its promotion loses nothing', () => {
    expect(explain({ copy: '', promotion: 'db1 7 db1\\n', running: 'db1' }, 'pgsqlms')).toEqual([
      expect.stringMatching(/Start the cluster on all nodes\.$/),
      expect.stringMatching(
        /no other node has been promoted, db1 has all data.* loses nothing.* --node db1 /,
      ),
    ]);
  });
});

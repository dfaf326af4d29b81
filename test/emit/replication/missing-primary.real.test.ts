import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot } from '../../require-tool.ts';
import { runIsolatedScript } from '../isolated-script.ts';

/** Returns the lines of check.sh for a Redis without a primary. Each attribute is given as its lines `NODE VALUE`. */
function explain(state: { copy: string; promotion: string; running: string; trouble?: string }): string[] {
  const code = `list_guarded_databases() { echo redis; }
list_promoted_nodes() { :; }
report_failed_check() { echo "$*"; }
say() { echo "$*"; }
crm_resource() { for node in ${state.running}; do echo "resource redis is running on: $node"; done; }
list_values_of_node_attribute() {
  case $1 in *-copy) printf '${state.copy}' ;; *-trouble) printf '${state.trouble ?? ''}' ;; *) printf '${state.promotion}' ;; esac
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
      expect.stringMatching(/stopped on db1\..* run: pcs resource cleanup redis-clone$/),
      expect.stringMatching(/^redis has no primary, and the cluster waits/),
      expect.stringMatching(/^RISKY .*LOSE the writes.* --node db2 --name redis-copy --update accepted$/),
    ]);
  });

  it('offers no loss while all servers are stopped', () => {
    expect(explain({ copy: 'db1 current\\ndb2 old\\n', promotion: bothKnowDb1, running: '' })).toEqual([
      expect.stringMatching(/stopped on db1 and db2\..* run: pcs resource cleanup redis-clone$/),
    ]);
  });

  it('tells the last primary, which has booted alone, when its promotion loses nothing', () => {
    expect(explain({ copy: '', promotion: 'db1 7 db1\\n', running: 'db1' })).toEqual([
      expect.stringMatching(/Start the cluster on all nodes\.$/),
      expect.stringMatching(
        /no other node has been promoted, db1 has all data.* loses nothing.* --node db1 /,
      ),
    ]);
  });
});

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot } from '../../require-tool.ts';
import { runIsolatedScript } from '../isolated-script.ts';

/** Only the update and the marking keep their code. All other functions of the script do nothing. */
const update = `set +eu
for name in $(compgen -A function); do
  case $name in update_cluster_to_new_plan | mark_adopted_primaries | *_hook*) ;; *) eval "$name() { :; }" ;; esac
done
dry_run=no
list_databases_to_mark() { echo redis; }
list_promoted_nodes() { echo db2; }
list_nodes_with_copy() { echo db1 db2; }
on_node() { if [[ $2 == node_reset_mark_of_copy ]]; then echo "$1 is $4"; fi; }
apply_cib_patch() { echo "$1 patch"; }
update_cluster_to_new_plan
true`;

describe.skipIf(!requireRoot('namespaces'))('an update that adds the guard', () => {
  it('marks the primary as current before the rule arrives that would demote it', () => {
    expect(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', update)).toBe(
      'db1 is old\ndb2 is current\nfirst patch\nnext patch\n',
    );
  });
});

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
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

describe.skipIf(!requireRoot('namespaces') || !requireTool('cibadmin'))(
  'an update that restarts Redis',
  () => {
    it.each([
      { situation: 'it has its data', keys: 5, lastPrimary: 'db2', isChosen: true },
      { situation: 'no guard has seen a primary yet', keys: 5, lastPrimary: '-', isChosen: true },
      { situation: 'it has come back empty', keys: 0, lastPrimary: 'db2', isChosen: false },
      { situation: 'another copy has been promoted since', keys: 5, lastPrimary: 'db1', isChosen: false },
      {
        situation: 'it was the primary at the stop, and no guard has seen its promotion',
        keys: 5,
        lastPrimary: 'db1',
        primaryAtStop: 'db2',
        isChosen: true,
      },
      { situation: 'its replica has a newer file', keys: 5, time: 900, lastPrimary: 'db2', isChosen: true },
      { situation: 'only the newer file is known', keys: 5, time: 900, lastPrimary: '-', isChosen: false },
    ])('chooses the recorded primary again if $situation: $isChosen', (row) => {
      const { keys, time = 1000, lastPrimary, primaryAtStop = '', isChosen } = row;
      const code = `plan['agent redis']=ocf:kp2pcm:redis this_node=db1
      list_guarded_databases() { echo redis; }
      list_promoted_nodes() { echo "$primary"; }
      list_values_of_node_attribute() {
        if [[ $1 == redis-contents ]]; then printf '%s\\n' 'db1 5 0 1000' 'db2 ${keys} 0 ${time}'; else echo 'db1 7 ${lastPrimary}'; fi
      }
      crm_resource() { printf 'resource redis is running on: %s\\n' db1 db2; }
      run() { if [[ $1 != cibadmin ]]; then echo "$*" && primary=db2; fi; }
      wait_until_idle() { :; }
      wait_for_replicas() { false; }
      cibadmin() { false; }
      say() { :; }
      log_description_and_run() { :; }
      is_in_maintenance_mode() { false; }
      primary=db2
      remember_restarted_primaries '  * Restart    redis:0    ( Promoted db2 )  due to resource definition change'
      primary=${primaryAtStop}
      stop_restarted_databases
      primary=
      choose_restarted_primaries`;
      expect(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', code)).toBe(
        isChosen ? 'attrd_updater --node db2 --name redis-copy --update accepted\n' : '',
      );
    });

    it.each([
      ['-INFINITY', 'db2'],
      ['0', 'none'],
    ])(
      'finds a running primary beside the score %s of an interrupted run, and restarts %s',
      (score, node) => {
        const code = `plan['agent redis']=ocf:kp2pcm:redis this_node=db1
      export CIB_file=$(mktemp)
      cibadmin --empty >"$CIB_file"
      cibadmin --create --scope resources --xml-text '<clone id="redis-clone"><primitive id="redis" class="systemd" type="redis"/></clone>'
      list_guarded_databases() { echo redis; }
      list_promoted_nodes() { echo db2; }
      log_description_and_run() { "\${@:2}"; }
      wait_until_idle() { :; }
      say() { :; }
      restarted_primary=([redis]=db2)
      stop_restarted_databases
      cibadmin --modify --scope constraints --xml-text '<rule id="kp-cutover-redis-restart-rule" score="${score}"/>'
      restarted_primary=()
      remember_restarted_primaries 'In maintenance mode, the simulation has no actions.'
      echo "\${restarted_primary[redis]:-none}"`;
        expect(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', code)).toBe(`${node}\n`);
      },
    );

    it.each([
      ['6380', 'db1'],
      ['6379', 'none'],
    ])('finds maintenance mode without a ban, and for the port %s restarts %s', (port, node) => {
      const code = `plan['agent redis']=ocf:kp2pcm:redis this_node=db1 scratch=$folder
      export CIB_file=$scratch/first.xml
      cibadmin --empty >"$CIB_file"
      crm_attribute --type crm_config --name stonith-enabled --update false
      cibadmin --create --scope resources --xml-text '<clone id="redis-clone">
        <meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="redis" class="ocf" provider="pacemaker" type="Stateful">
        <instance_attributes id="parameters"><nvpair id="port" name="port" value="6379"/></instance_attributes>
        </primitive></clone>'
      crm_simulate --simulate --quorum true --node-up db1 --xml-file "$CIB_file" --save-output "$CIB_file" >/dev/null
      crm_attribute --node db1 --name master-redis --update 1000 --lifetime reboot
      crm_simulate --simulate --xml-file "$CIB_file" --save-output "$CIB_file" >/dev/null
      crm_attribute --type crm_config --name maintenance-mode --update true
      cibadmin --modify --scope resources --xml-text '<nvpair id="port" value="${port}"/>'
      list_guarded_databases() { echo redis; }
      list_promoted_nodes() { echo db1; }
      say() { :; }
      remember_restarted_primaries "$(crm_simulate --simulate --xml-file "$CIB_file")"
      echo "\${restarted_primary[redis]:-none}"`;
      expect(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', code)).toBe(`${node}\n`);
    });

    it.each([
      ['the primary has moved since the preview', 'db1', 'db2'],
      ['an interrupted run has recorded the primary', '', ''],
    ])('stops the servers and records db2 if %s', (_, atPreview, atStop) => {
      const code = `plan['agent redis']=ocf:kp2pcm:redis this_node=db1
      list_guarded_databases() { echo redis; }
      list_promoted_nodes() { echo "$primary"; }
      cibadmin() { echo '<expression id="kp-cutover-redis-restart-primary" value="db2"/>'; }
      log_description_and_run() { grep -o "'eq' value='[^']*'" <<<"$*"; }
      wait_until_idle() { :; }
      say() { :; }
      primary=${atPreview}
      remember_restarted_primaries '  * Restart    redis:0    ( Promoted db1 )'
      primary=${atStop}
      stop_restarted_databases
      echo "\${restarted_primary[redis]}"`;
      expect(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', code)).toBe(
        "'eq' value='db2'\ndb2\n",
      );
    });
  },
);

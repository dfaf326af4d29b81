import { afterEach, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

let world: StubWorld;
afterEach(() => world.remove());

const properties = '<nvpair name="stonith-enabled"/>\n<nvpair name="no-quorum-policy"/>\n';

it.each([
  ['sets the cluster properties if migrate.sh has set them before', false, '', ''],
  ['sets the cluster properties if they are left from an earlier migration', true, properties, ''],
  ['keeps the cluster properties if the administrator has created the cluster', false, properties, 'all'],
  [
    'keeps the cluster properties if the cluster runs other resources',
    true,
    `${properties}<primitive id="other"/>\n`,
    'all',
  ],
])('an update of the plan %s', (_, isOwnCluster, before, kept) => {
  world = new StubWorld(planNodes(renderVrrpPair()).plan);
  world.writeFile('work/new.xml', properties);
  world.writeFile('work/before.xml', before);
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `changing=yes; read_cluster_status() { :; }; is_cluster_created_by_migration() { ${isOwnCluster}; }
    inspect_existing_cluster "$WORK_DIR/before.xml"; echo "keeps: $keeps_properties"`,
  );
  expect(output).toBe(`keeps: ${kept}\n`);
});

function listQueuedProperties(isOwnCluster, settings, code) {
  world = new StubWorld(planNodes(renderVrrpPair()).plan);
  world.useRealPrograms('cibadmin', 'crm_attribute');
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `changing=yes keeps_properties= NEW_CIB=$STUB_WORLD/before.xml; is_cluster_created_by_migration() { ${isOwnCluster}; }
    command cibadmin --empty >"$NEW_CIB"; queue_cib_command() { echo "queued: \${*:5}"; }
    for setting in ${settings}; do CIB_file=$NEW_CIB crm_attribute -t crm_config -n "\${setting%=*}" -v "\${setting#*=}"; done
    ${code}`,
  );
  return output.match(/(?<=^queued: ).*/gm) ?? [];
}

it.skipIf(!requireTool('crm_attribute')).each([
  [
    'keeps the fencing and the quorum policy of a cluster that migrate.sh has joined',
    false,
    'cluster-recheck-interval=60s',
  ],
  [
    'sets them in a cluster that migrate.sh has created',
    true,
    'stonith-enabled=false dc-deadtime=3s no-quorum-policy=ignore cluster-recheck-interval=60s',
  ],
])('an update of the plan %s', (_, isOwnCluster, expected) => {
  const code =
    'set_cluster_properties stonith-enabled=false dc-deadtime=3s no-quorum-policy=ignore cluster-recheck-interval=60s';
  const settings = 'stonith-enabled=true no-quorum-policy=freeze';
  expect(listQueuedProperties(isOwnCluster, settings, code)).toEqual([`set ${expected}`]);
});

it.skipIf(!requireTool('crm_attribute'))('an update keeps the load-threshold of the administrator', () => {
  const code = 'set_cluster_properties stonith-enabled=false cluster-delay=5s load-threshold=400%';
  expect(listQueuedProperties(false, 'load-threshold=60%', code)).toEqual([
    'set stonith-enabled=false cluster-delay=5s',
  ]);
});

it.skipIf(!requireTool('crm_attribute'))('a cluster whose fencing is `off` gets the short timers', () => {
  const code = 'set_cluster_properties stonith-enabled=false dc-deadtime=3s';
  expect(listQueuedProperties(false, 'stonith-enabled=off', code)).toEqual(['set dc-deadtime=3s']);
});

const unfenced = 'dc-deadtime=3s cluster-delay=5s load-threshold=400% transition-delay=100ms';
it.skipIf(!requireTool('crm_attribute')).each([
  [
    'unsets what an earlier plan without fencing has left',
    true,
    unfenced,
    ['unset dc-deadtime', 'unset cluster-delay', 'unset load-threshold', 'unset transition-delay'],
  ],
  ['keeps other values', true, 'dc-deadtime=30s cluster-delay=45s', []],
  ['keeps the values in the cluster of the administrator', false, unfenced, []],
])('a plan without those properties %s', (_, isOwnCluster, settings, queued) => {
  const code = 'plan=(); remove_properties_of_earlier_plan';
  expect(listQueuedProperties(isOwnCluster, settings, code)).toEqual(queued);
});

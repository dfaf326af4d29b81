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

it.skipIf(!requireTool('crm_attribute')).each([
  [
    'keeps the fencing and the quorum policy of a cluster that migrate.sh has joined',
    false,
    'dc-deadtime=3s',
  ],
  [
    'sets them in a cluster that migrate.sh has created',
    true,
    'stonith-enabled=false dc-deadtime=3s no-quorum-policy=ignore',
  ],
])('an update of the plan %s', (_, isOwnCluster, expected) => {
  world = new StubWorld(planNodes(renderVrrpPair()).plan);
  world.useRealPrograms('cibadmin', 'crm_attribute');
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `changing=yes keeps_properties= NEW_CIB=$STUB_WORLD/before.xml; is_cluster_created_by_migration() { ${isOwnCluster}; }
    command cibadmin --empty >"$NEW_CIB"
    CIB_file=$NEW_CIB crm_attribute --type crm_config --name stonith-enabled --update true
    CIB_file=$NEW_CIB crm_attribute --type crm_config --name no-quorum-policy --update freeze
    set_cluster_properties stonith-enabled=false dc-deadtime=3s no-quorum-policy=ignore; echo "queued: \${queued[*]:6}"`,
  );
  expect(output).toContain(`queued: ${expected}\n`);
});

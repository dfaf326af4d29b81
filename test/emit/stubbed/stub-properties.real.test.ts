import { afterEach, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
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

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderTarget } from './written-plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-existing-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

type Properties = Readonly<Record<string, string>>;

// Only the properties matter here, and each further command of pcs takes half a second.
const withoutResources = ({ plan }: { plan: Plan }): Plan => ({
  ...plan,
  resources: [],
  constraints: [],
  orders: [],
});
const unprotected = withoutResources(planNodes(renderVrrpPair()));
const withQuorum = withoutResources(planNodes(renderVrrpPair(), { quorum: 'stop' }));
const listProperties = ({ properties }: Plan): Properties =>
  Object.fromEntries(properties.map(({ name, value }) => [name, value]));

const device = '<primitive id="ipmi" class="stonith" type="fence_ipmilan"/>';
const resource = '<primitive id="own" class="ocf" provider="pacemaker" type="Dummy"/>';

/** Loads an output into a CIB file with these resources and properties, and returns its properties afterwards. */
function load(
  plan: Plan,
  name: 'configure.sh' | 'configure.crm',
  resources: string,
  before: Properties,
): Properties {
  const cib = join(folder, 'cib.xml');
  const pairs = Object.entries(before).map(
    ([key, value]) => `<nvpair id="cib-bootstrap-options-${key}" name="${key}" value="${value}"/>`,
  );
  const settings = `<cluster_property_set id="cib-bootstrap-options">\n${pairs.join('\n')}\n</cluster_property_set>`;
  const empty = execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' });
  writeFileSync(
    cib,
    empty
      .replace('<crm_config/>', `<crm_config>${settings}</crm_config>`)
      .replace('<resources/>', `<resources>${resources}</resources>`),
  );
  writeFileSync(join(folder, name), renderTarget(plan, name));
  const command =
    name === 'configure.sh'
      ? 'pcs() { command pcs -f cib.xml "$@"; }; . ./configure.sh'
      : `HOME=$PWD CIB_file=$PWD/cib.xml crm -F configure load update ${name}`;
  execFileSync('bash', ['-ec', command], { cwd: folder, stdio: 'pipe' });
  const found = readFileSync(cib, 'utf8').matchAll(/<nvpair [^>]*name="([^"]*)" value="([^"]*)"/g);
  return Object.fromEntries([...found].map(([, key, value]) => [key, value]));
}

describe.skipIf(!['pcs', 'crm', 'cibadmin'].every(requireTool))(
  'the properties of an existing cluster',
  () => {
    const protection = { 'stonith-enabled': 'true', 'no-quorum-policy': 'freeze' };

    it.each<[string, string, Properties]>([
      ['fencing and a quorum policy', device, protection],
      ['a fence device and the defaults', device, {}],
      ['a resource without fencing, and the default policy', resource, { 'stonith-enabled': 'false' }],
      ['no resources, but fencing', '', { 'stonith-enabled': 'Yes' }],
      ['no resources, but a watchdog', '', { 'have-watchdog': 'true' }],
    ])('stay with configure.sh if it has %s', (_, resources, properties) => {
      expect(load(unprotected, 'configure.sh', resources, properties)).toEqual(properties);
    });

    it('keep a policy that is set, although an empty cluster gets the other properties', () => {
      const policy = { 'no-quorum-policy': 'stop' };
      expect(load(unprotected, 'configure.sh', '', policy)).toEqual({
        ...listProperties(unprotected),
        ...policy,
      });
    });

    it.each([
      ['freeze', 'freeze'],
      ['ignore', 'stop'],
    ])('with the policy %s have %s after a plan that obeys quorum', (before, after) => {
      const properties = load(withQuorum, 'configure.sh', resource, { 'no-quorum-policy': before });
      expect(properties).toEqual({ 'no-quorum-policy': after });
    });

    it('are those of the plan if the cluster is new', () => {
      const properties = load(unprotected, 'configure.sh', '', { 'have-watchdog': 'false' });
      expect(properties).toEqual({ ...listProperties(unprotected), 'have-watchdog': 'false' });
      expect(properties).toMatchObject({ 'stonith-enabled': 'false', 'no-quorum-policy': 'ignore' });
    });

    it('stay with configure.crm', () => {
      expect(load(unprotected, 'configure.crm', resource, protection)).toEqual(protection);
    });
  },
);

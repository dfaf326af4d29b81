import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderAnsibleVariables } from '../../../src/emit/targets/ansible.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { parseAnsibleVariables } from './ansible-variables.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-role-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Variables {
  readonly ha_cluster_cluster_properties: readonly { attrs: { name: string; value: string }[] }[];
}

describe.skipIf(!requireTool('pcs'))('the cluster properties in ha_cluster.yml', () => {
  it.each([
    ['standard profile', { agents: 'standard' }],
    ['fast profile', { agents: 'fast' }],
    ['quorum device', { agents: 'standard', quorumDevice: 'witness' }],
  ] as const)(
    'are accepted by pcs without --force, which the Ansible role does not pass (%s)',
    (name, options) => {
      const text = renderAnsibleVariables(planNodes(renderVrrpPair(), options).plan);
      const { ha_cluster_cluster_properties: sets } = parseAnsibleVariables(text) as unknown as Variables;
      const settings = sets.flatMap(({ attrs }) => attrs.map(({ name, value }) => `${name}=${value}`));
      expect(settings).toContain('stonith-enabled=false');
      const words = ['-f', join(folder, `${name.replace(' ', '-')}.xml`), 'property', 'set', ...settings];
      const { status, stderr } = spawnSync('pcs', words, { encoding: 'utf8' });
      expect({ status, stderr }).toMatchObject({ status: 0 });
      const head = text.replace(/\n#\s+/g, ' ');
      expect(head).toContain(
        `pcs property set --force transition-delay=${'quorumDevice' in options ? 400 : 100}ms`,
      );
    },
  );
});

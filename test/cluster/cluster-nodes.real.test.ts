import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findInstalledKeepalived } from '../daemon/judge.ts';
import { KeepalivedSandbox } from '../daemon/stage.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const judge = findInstalledKeepalived();
const peers = 'unicast_peer {\n198.18.0.2\n}';

/**
 * Test cases: a title, and lines that go into the vrrp_instance of both nodes. Each case sets a source address that the
 * node does not have, because Keepalived's sandbox has the address 198.18.0.1.
 */
const rows: readonly (readonly [string, string])[] = [
  ['an address that the other node has', `unicast_src_ip 198.18.0.9\n${peers}`],
  ['a virtual address', `unicast_src_ip 192.0.2.1\n${peers}`],
  ['the address of the other node, by multicast', 'mcast_src_ip 198.18.0.9'],
];

it.skipIf(!judge)(
  'real Keepalived enters FAULT for a missing source address exactly when KP222 says so',
  async () => {
    if (!judge) return;
    const stage = new KeepalivedSandbox(judge);
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-source-'));
    try {
      const file = join(folder, 'keepalived.conf');
      const found: Record<string, boolean[]> = {};
      for (const [name, lines] of rows) {
        const [lb1, lb2] = [100, 90].map((priority) => renderVrrpInstance({ priority, lines })) as [
          string,
          string,
        ];
        const { diagnostics } = translateNodes({ lb1, lb2 });
        const detail = diagnostics.find(({ code }) => code === 'KP222')?.detail ?? '';
        writeFileSync(file, lb1);
        const things = { users: [], programs: [], folders: [], files: new Map(), hasBfd: false };
        stage.installConfiguration(file, { ...things, interfaces: ['eth0'] }, []);
        const log = ['--vrrp', '--dont-fork', '--log-console', '--log-detail'];
        const { output } = await stage.runKeepalived(file, log, (text) => /Entering \w+ STATE/.test(text));
        expect(output, name).toMatch(/Entering (?:BACKUP|FAULT) STATE/);
        found[name] = [/FAULT/.test(detail), /src address not configured/.test(output)];
      }
      expect(found).toEqual({
        'an address that the other node has': [true, true],
        'a virtual address': [true, true],
        'the address of the other node, by multicast': [false, false],
      });
    } finally {
      stage.close();
      rmSync(folder, { recursive: true });
    }
  },
);

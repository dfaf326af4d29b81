import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

function generatePacemakerDropIn(globals: string): { readonly lines: string[]; readonly fates: string[] } {
  const { lb1, lb2 } = renderVrrpPair();
  const texts = { lb1: `global_defs {\n${globals}\n}\n${lb1}`, lb2 };
  const { plan } = translateNodes(texts, { keepalived: '2.4.3' });
  const file = plan?.files.find(({ path }) => path.startsWith('/etc/systemd/system/pacemaker.service.d/'));
  expect(file?.node).toBe(file && 'lb1');
  const fates = plan?.fates.filter(({ path }) => /delay|startup|shutdown/.test(path)) ?? [];
  return { lines: file?.content.trimEnd().split('\n') ?? [], fates: fates.map(({ fate }) => fate) };
}

describe('the systemd drop-in for pacemaker.service', () => {
  it('runs startup_script and then sleeps for vrrp_startup_delay', () => {
    expect(
      generatePacemakerDropIn(
        ' startup_script "/usr/local/bin/before a"\n startup_script_timeout 5\n vrrp_startup_delay 40.5',
      ),
    ).toEqual({
      lines: [
        "# Keepalived's startup_script and vrrp_startup_delay.",
        '[Service]',
        'TimeoutStartSec=106',
        'ExecStartPre=-/usr/bin/timeout 5 /usr/local/bin/before a',
        'ExecStartPre=/usr/bin/sleep 41',
      ],
      fates: ['equivalent', 'equivalent', 'equivalent'],
    });
  });

  it('is one shared file if all nodes have the same settings', () => {
    const { plan } = translateNodes(renderVrrpPair({ before: 'global_defs {\nvrrp_startup_delay 5\n}\n' }));
    const files = plan?.files.filter(({ path }) => path.includes('pacemaker.service.d')) ?? [];
    expect(files.map(({ node }) => node)).toEqual([undefined]);
  });

  it('is not created for vrrp_startup_delay 0', () => {
    expect(generatePacemakerDropIn(' vrrp_startup_delay 0')).toMatchObject({ lines: [] });
  });

  it('subtracts the uptime from vrrp_delay_after_boot', () => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-unit-'));
    const uptime = join(folder, 'uptime');
    writeFileSync(uptime, '100.25 300.10\n');
    const simulateWaitAfterBoot = (afterBootSeconds: number) => {
      const { lines } = generatePacemakerDropIn(` vrrp_delay_after_boot ${afterBootSeconds}`);
      const [, quoted = ''] = /^ExecStartPre=\/bin\/sh -c "(.*)"$/m.exec(lines.join('\n')) ?? [];
      // Undo the escapes of the unit file, as systemd does before it runs the command.
      const script = quoted.replaceAll('%%', '%').replaceAll('$$', '$').replaceAll(/\\(.)/g, '$1');
      const stubbedScript = script.replace('/proc/uptime', uptime).replace('/usr/bin/sleep', 'echo');
      return execFileSync('sh', ['-c', stubbedScript], { encoding: 'utf8' });
    };
    expect([simulateWaitAfterBoot(100), simulateWaitAfterBoot(101), simulateWaitAfterBoot(130)]).toEqual([
      '',
      '1\n',
      '30\n',
    ]);
    rmSync(folder, { recursive: true });
  });
});

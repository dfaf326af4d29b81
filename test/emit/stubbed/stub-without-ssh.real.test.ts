import { describe, expect, it, onTestFinished } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const check = 'vrrp_script app {\nscript "/bin/true"\n}\n';
const renderNode = (priority: number): string =>
  check +
  renderVrrpInstance({ priority, addresses: ['192.0.2.50/24'], lines: ['track_script {', 'app', '}'] });
const { plan } = planNodes({ lb1: renderNode(150), lb2: renderNode(100), lb3: renderNode(50) });
const healthy = buildHealthyCrmMonXml(plan, 'lb2');
const stopped = healthy.replaceAll('<node name="lb2" id="1"/>\n', '');
const failed = healthy.replaceAll('role="Started"', 'failed="true"');
const failingOrOnStandby = stopped
  .replaceAll(/value="0"(?=.*<node name="lb3">)/gs, 'value="1"')
  .replace(/(?<=lb3.*standby=")false/, 'true');
const alone = stopped
  .replace(' with_quorum="true"', '')
  .replaceAll(/(?<=lb[23]" id="1" online=")true/g, 'false');

/** Runs check.sh on lb1, which reaches no other node with ssh. lb2 is the active node. */
function runCheck(files: Readonly<Record<string, string>>, ...options: readonly string[]) {
  const world = new StubWorld(plan);
  onTestFinished(() => world.remove());
  world.setKeepalivedUnitState('inactive', 'disabled');
  const usual = { status: healthy, addresses: '', unreachable: 'lb2\nlb3\n', 'nothing-found': '' };
  for (const [name, text] of Object.entries({ ...usual, ...files })) world.writeFile(name, text);
  return world.runScript('check.sh', options);
}

describe('check.sh --brief, without ssh,', () => {
  const answers = { 'answering-addresses': '192.0.2.50\n' };

  it.each<[string, Record<string, string>, number, RegExp]>([
    ['believes Pacemaker about a healthy VIP', {}, 0, /^OK - 1 addresses, 3 nodes\n$/],
    ['reports a VIP that Pacemaker runs nowhere', { status: stopped }, 2, /^CRITICAL - \S+ is down\n$/],
    [
      'reports a VIP that is on this node too',
      { addresses: 'lb1 192.0.2.50 eth0 24\n' },
      2,
      /is on more than one node: lb1 lb2/,
    ],
    [
      'does not believe in a VIP that has failed',
      { status: failed },
      2,
      /does not answer, although Pacemaker/,
    ],
    [
      'does not believe in a VIP whose agent is still trying',
      { status: healthy.replace('<node name="lb2">', '$&\n<attribute name="kp_incomplete_v" value="1"/>') },
      2,
      /does not answer/,
    ],
    [
      'names the standby, and shortens the rest',
      { status: failingOrOnStandby },
      2,
      /^CRITICAL - lb3 is on standby.* 192\.0\.2\.50 is down \(more: check\.sh\)/,
    ],
    [
      'only warns without quorum if the VIP answers',
      { status: alone, ...answers },
      1,
      /^WARNING - lb2 is offline.* lb1 has no quorum, but the VIPs are up/,
    ],
  ])('%s', (_, files, status, line) => {
    expect(runCheck(files, '--brief')).toEqual({ status, output: expect.stringMatching(line) });
  });
});

it('check.sh names the check that fails on the nodes that are not on standby', () => {
  expect(runCheck({ status: failingOrOnStandby }).output).toContain(
    'is down, because check-app fails on lb1 and check-app fails on lb2 and lb3 is on standby',
  );
});

describe('check.sh on the last node', () => {
  it.each([
    ['', 'pcs quorum expected-votes 1'],
    ['2Node WaitForAll', 'pcs quorum unblock'],
    ['Qdevice', 'pcs property set no-quorum-policy=ignore'],
  ])(
    'with the flags "%s" of Corosync names the missing nodes first, and last prints %s',
    (flags, command) => {
      const { status, output } = runCheck({ status: alone, 'corosync-quorumtool': `Flags: ${flags}\n` });
      expect(status).toBe(1);
      expect(output.match(/^NOT OK.*/gm)).toEqual([
        'NOT OK  lb2 is offline.',
        'NOT OK  lb3 is offline.',
        'NOT OK  lb1 has no quorum.',
        'NOT OK  192.0.2.50 is on no node that answers',
      ]);
      expect(output).toMatch(new RegExp(`\\nRISKY .*switched off.*: ${command}\\n$`));
    },
  );

  it('does not print that command while a missing node answers', () => {
    expect(runCheck({ status: alone, unreachable: 'lb3\n' }).output).not.toContain('expected-votes');
  });
});

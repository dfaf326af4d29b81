import { describe, expect, it } from 'vitest';
import { type InstanceOptions, renderVrrpPair } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

function translatePair(instance: InstanceOptions, ...words: string[]) {
  const { lb1, lb2 } = renderVrrpPair(instance);
  write({ 'lb1.conf': lb1, 'lb2.conf': lb2 });
  return kp2pcm([...words, 'lb1.conf', 'lb2.conf']);
}

const readReport = async (instance: InstanceOptions, ...words: string[]): Promise<string> =>
  (await translatePair(instance, '--emit', 'report', ...words)).stdout;
const trackScript = (lines: string, instanceLines = ''): InstanceOptions => ({
  before: `vrrp_script chk {\n${lines}\n}\n`,
  lines: `track_script {\nchk\n}\n${instanceLines}`,
});

describe('the warnings in the report', () => {
  it('name a typo once for both nodes, with its code, its place and the correction', async () => {
    const report = await readReport(trackScript('script /opt/alive\nfail 2'));
    expect(report.match(/.*KP101.*/g)).toEqual([
      "- [ ] **Warning: unknown keyword 'fail' in vrrp_script.** Keepalived logs the line and ignores it. Fix: did you mean 'fall'? (KP101, vrrp_script chk/fail in lb1.conf, lb2.conf)",
    ]);
  });

  it('name all places, however many there are', async () => {
    const names = [...'abcdefgh'];
    const before = names.map((name) => `vrrp_script ${name} {\nscript /opt/${name}\nfail 2\n}\n`).join('');
    const report = await readReport({ before, lines: ['track_script {', ...names, '}'] });
    expect(report).toContain('vrrp_script h/fail in lb1.conf');
    expect(report).not.toContain('more in plan.json');
  });

  it('give a line number only if the block has the keyword on several lines', async () => {
    const report = await readReport(trackScript('script /opt/alive\nfail 2\nfail 3'));
    expect(report).toContain(
      '(KP101, vrrp_script chk/fail in lb1.conf:3, lb1.conf:4, lb2.conf:3, lb2.conf:4)',
    );
  });

  it('include that of --strict, and the report is the same without the option', async () => {
    const instance = trackScript('script /opt/alive\nfail 2');
    const { stdout, stderr } = await translatePair(instance, '--emit', 'report', '--strict');
    expect(stderr).toContain('warning[KP411]: the translation is not exact: 2 unknown\n');
    expect(stdout).toMatch(/The translation is not exact: 2 unknown\./);
    expect(await readReport(instance)).toBe(stdout);
    expect(await readReport({})).not.toContain('not exact');
  });

  it('include the slow move of IPv6 VIPs, which is a cost too', async () => {
    const report = await readReport({ addresses: ['2001:db8::5/64'] });
    expect(report).toMatch(/Costs as configured.*IPv6[\s\S]*Warning: .*\(KP394, /);
  });

  it('include those about the options and about a kp2pcm.yaml that is not read', async () => {
    write({ 'kp2pcm.yml': 'fencing: none\n' });
    expect(await readReport({}, '--bystander', 'lb2')).toMatch(
      /\(KP580[\s\S]*kp2pcm\.yml is not read.*\(KP454/,
    );
  });

  it('are listed with the reason if they are accepted, and then ask for no decision', async () => {
    write({ 'kp2pcm.yaml': 'accepted:\n  - {message: KP303, reason: only a test bed}\n' });
    const report = await readReport({});
    expect(report).toContain('the cluster is set up without fencing.** Reason: only a test bed (KP303)');
    expect(report).not.toContain('Decide on fencing');
  });

  it('are not repeated by the task that follows from them', async () => {
    const report = await readReport({ lines: 'notify_fault "/bin/systemctl disable --now keepalived"' });
    expect(report.match(/would no longer happen/g)).toHaveLength(1);
    expect(report).toContain('does.** See KP382 under [“Warnings”](#warnings).');
  });
});

it.each([
  ['an argument of a known program', 'script "/usr/bin/clustercheck monitor Hx71pq 0"', ''],
  ['a word after a keyword', 'script "/opt/alive db_password Hx71pq"', ''],
  [
    'the VRRP password',
    'script "/opt/alive Hx71pq"',
    'authentication {\nauth_type PASS\nauth_pass Hx71pq\n}',
  ],
  ['in a notify script', 'script /opt/alive', 'notify "/opt/tell --token Hx71pq"'],
])('the report masks a password that is %s', async (_name, script, lines) => {
  const report = await readReport(trackScript(script, lines));
  expect(report).not.toContain('Hx71pq');
  expect(report).toMatch(/(?:\\?\*){8}/);
});

describe('standard error', () => {
  const lostFailover = { lines: 'notify_fault "/bin/systemctl disable --now keepalived"' };

  it.each([
    [['--emit', 'pcs'], 'the report (add --emit report, or -o DIRECTORY)'],
    [['-o', 'out'], 'out/MIGRATION.md'],
  ])('ends with the verdict and the next step for the options %j', async (words, report) => {
    const { stderr, stdout } = await translatePair(lostFailover, ...words);
    expect(stderr.split('\n').slice(-4)).toEqual([
      'Verdict: do not migrate yet: a failover is lost.',
      expect.stringMatching(/^migrate\.sh stops until you resolve KP382, /),
      `Next: read ${report}, and then resolve the warning KP382`,
      '',
    ]);
    expect(stdout).not.toContain('Verdict');
  });

  it('has the verdict even if there is no message', async () => {
    const { stderr } = await translatePair({}, '--fencing', 'none');
    expect(stderr).toMatch(
      /^The configuration is translated\.\n\nVerdict: as configured, the migration gains almost nothing\.\nThe report .* advises --quorum-device HOST\.\n/,
    );
  });

  it.each(['json', 'sarif', 'github'])('has no verdict with --diagnostics %s', async (format) => {
    const { stderr } = await translatePair(lostFailover, '--diagnostics', format);
    expect(stderr).toContain('KP382');
    expect(stderr).not.toContain('Verdict');
  });
});

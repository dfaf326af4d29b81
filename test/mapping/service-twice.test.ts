import { expect, it } from 'vitest';
import { initCompanion } from '../../src/pipeline/run-stages.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { createMemoryTree, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/** Builds a keepalived.conf whose instance tracks the command `check` and has the extra `lines`. */
function buildConfigWithTrackScript(check: string, lines: readonly string[]): string {
  const before = `vrrp_script chk {\nscript "${check}"\ninterval 3\nweight -60\n}\n`;
  return renderVrrpInstance({ before, lines: ['track_script {\nchk\n}', ...lines] });
}

function translateWithServices(
  check: string,
  lines: readonly string[],
  services = '',
  options: TranslateOptions = {},
) {
  const text = buildConfigWithTrackScript(check, lines);
  const companion = parseCompanion(`fencing: none\n${services}`);
  return translateNodes({ lb1: text, lb2: text }, { ...options, companion });
}

const disk =
  'services:\n  data:\n    follows: VI_1\n    filesystem: { device: /dev/vg/data, directory: /srv/data, type: ext4 }\n';
const worker = 'services:\n  work:\n    follows: VI_1\n    agent: systemd:app-worker\n';

it.each([
  [disk, "sh -c 'mount /srv/data/; /opt/reindex'", '/srv/data'],
  [disk, "sh -c 'mount /dev/vg/data /mnt'", '/dev/vg/data'],
  [worker, "sh -c 'systemctl start app-worker.service; logger x'", 'app-worker'],
])(
  'a notify script $1 gets a warning because a service in kp2pcm.yaml manages $2',
  (services, script, word) => {
    const { diagnostics } = translateWithServices('/bin/true', [`notify_master "${script}"`], services);
    const found = diagnostics.filter(({ code }) => code === 'KP381');
    expect(found.map(({ summary }) => summary)).toEqual([expect.stringContaining(` names ${word}, `)]);
  },
);

it('an unavailable notify script file gets a manual step, and an unrelated command gets no conflict warning', () => {
  const { plan, diagnostics } = translateWithServices(
    '/bin/true',
    ['notify_master "/bin/sh /etc/keepalived/up.sh"', 'notify_backup "/usr/bin/logger /srv/data2"'],
    disk,
  );
  expect(diagnostics.filter(({ code }) => code === 'KP381')).toEqual([]);
  const steps = plan?.manualSteps.filter(({ title }) => title.startsWith('Remove data')) ?? [];
  expect(steps.map(({ instruction }) => instruction)).toEqual([
    expect.stringMatching(/^Check \/etc\/keepalived\/up\.sh on every node/),
  ]);
});

it('the warning about a guessed unit and kp2pcm init both ask whether notify scripts start and stop it', () => {
  const lines = ['notify_master /a/start.sh', 'notify_backup /a/stop.sh'];
  const both = /\/a\/start\.sh and \/a\/stop\.sh .*follows: "?VI_1.*clone/;
  const { diagnostics } = translateWithServices('pidof haproxy', lines, '', { manageServices: true });
  const [managed] = diagnostics.filter(({ code }) => code === 'KP352');
  expect(managed?.detail).toMatch(both);
  const { text = '' } = initCompanion({
    nodes: [{ name: 'lb1', path: 'lb1.conf', named: true }],
    files: createMemoryTree({ 'lb1.conf': buildConfigWithTrackScript('pidof haproxy', lines) }),
    options: {},
  });
  expect(text.replaceAll('\n## ', ' ')).toMatch(
    /\/a\/start\.sh and \/a\/stop\.sh .*"clone".*follows: "?VI_1/,
  );
});

it.each(['postgresql', 'postfix', 'openvpn'])(
  'the unit %s gets a warning that Pacemaker may miss its failure, but its @instance does not',
  (unit) => {
    const getDiagnosticCodesForUnit = (name: string) =>
      translateWithServices(`systemctl is-active ${name}`, [], '', { manageServices: true }).diagnostics.map(
        ({ code }) => code,
      );
    expect(getDiagnosticCodesForUnit(unit)).toContain('KP380');
    expect(getDiagnosticCodesForUnit(`${unit}@one`)).not.toContain('KP380');
  },
);

it.each([
  ['beside a check with interval 3', '', '15s'],
  [
    'from kp2pcm.yaml whose check has interval 3',
    'services:\n  web:\n    follows: VI_1\n    agent: systemd:nginx\n',
    '3s',
  ],
  [
    'with its own interval in kp2pcm.yaml',
    'services:\n  web:\n    follows: VI_1\n    agent: systemd:nginx\n    operations: { monitor: { interval: 30s } }\n',
    '30s',
  ],
])('the monitor interval of a service %s is $2', (_, services, interval) => {
  const { plan } = translateWithServices('pidof nginx', [], services, { manageServices: true });
  const monitors = (plan?.resources ?? []).flatMap((resource) =>
    resource.kind === 'primitive' && resource.agent === 'systemd:nginx'
      ? resource.operations.filter(({ name }) => name === 'monitor').map(({ options }) => options['interval'])
      : [],
  );
  expect(monitors).toEqual([interval]);
});

it('the plan lists the script files that each node needs, with their users and source lines', () => {
  const { plan } = translateWithServices('/usr/bin/python3 /a/check.py -v', [
    'notify "/a/tell.sh x" keeper staff',
  ]);
  const scriptsOnLb2 = (plan?.scripts ?? []).filter(({ node }) => node === 'lb2');
  expect(
    scriptsOnLb2.map(({ from: { file, line }, node: _, ...script }) => ({
      ...script,
      at: `${file}:${line}`,
    })),
  ).toEqual([
    { path: '/usr/bin/python3', access: 'run', at: 'lb2.conf:2' },
    { path: '/a/check.py', access: 'read', at: 'lb2.conf:2' },
    { path: '/a/tell.sh', access: 'run', user: 'keeper', group: 'staff', at: 'lb2.conf:12' },
  ]);
});

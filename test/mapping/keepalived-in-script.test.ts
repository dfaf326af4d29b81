import { expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { createMemoryTree, listDiagnosticCodes, translateNodes } from '../memory-tree.ts';
import { toVerificationSubject } from '../verify/play.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

interface ScenarioOptions {
  readonly script?: string;
  readonly weight?: number;
  readonly more?: string;
  readonly after?: (node: number) => string;
}

/** Translates two nodes that both have a track script, chk.sh. `script` is the content of that file. */
function translateWithTrackScript({
  script = 'true',
  weight = 0,
  more = '',
  after = () => '',
}: ScenarioOptions) {
  const buildNodeConfig = (node: number) =>
    `vrrp_script chk {\nscript /etc/keepalived/chk.sh\nweight ${weight}\n}\n` +
    renderVrrpInstance({ priority: 200 - 50 * node, lines: [more, 'track_script {\nchk\n}'] }) +
    after(node);
  const files = createMemoryTree({
    ...{ 'n1/etc/keepalived/keepalived.conf': buildNodeConfig(1), 'n1/etc/keepalived/chk.sh': script },
    ...{ 'n2/etc/keepalived/keepalived.conf': buildNodeConfig(2), 'n2/etc/keepalived/chk.sh': script },
  });
  const nodes = ['n1', 'n2'].map((name) => ({
    ...{ name, named: true, path: `${name}/etc/keepalived/keepalived.conf` },
    absoluteIncludes: 'own-tree' as const,
  }));
  return translate({ nodes, files, options: {} });
}

const filterScriptDiagnostics = (translation: ReturnType<typeof translateWithTrackScript>) =>
  translation.diagnostics.filter(({ code }) => /^KP38[2346]|KP390/.test(code));

/** No standby replaces this stop, because it outlasts a reboot. */
const stopKeepalivedCommand = 'pidof nginx || systemctl disable --now keepalived';

it.each([0, -2])(
  'a check with weight %i that stops Keepalived gets a warning that Pacemaker will not fail over',
  (weight) => {
    const translation = translateWithTrackScript({ script: stopKeepalivedCommand, weight });
    const [found, ...others] = filterScriptDiagnostics(translation);
    expect(others).toEqual([]);
    expect(found).toMatchObject({ code: 'KP382', help: expect.stringMatching(/exit 1.*nopreempt/) });
    expect(found?.notes[0]?.at).toMatchObject({ file: 'n1/etc/keepalived/chk.sh', line: 1 });
    expect(translation.plan?.manualSteps.map(({ instruction }) => instruction).join()).toContain(
      'this failover of VI_1 would no longer happen',
    );

    const subject = toVerificationSubject(translation);
    if (!subject) throw new Error('no plan');
    const event = { kind: 'fails', node: 'n1', object: { kind: 'script', name: 'chk' } } as const;
    const [group] = simulate(subject, [event])[1]?.groups ?? [];
    expect([group?.keepalived.nodes, group?.pacemaker.nodes]).toEqual([['n2'], ['n1']]);
    expect(group?.announcedBy).toEqual(['message KP382']);
  },
);

it('a check that stops Keepalived and exits 1 gets a warning about failback, except with nopreempt', () => {
  const script = `${stopKeepalivedCommand}; exit 1`;
  expect(filterScriptDiagnostics(translateWithTrackScript({ script }))[0]?.detail).toContain(
    'back when it succeeds again',
  );
  expect(filterScriptDiagnostics(translateWithTrackScript({ script, weight: -2 }))[0]?.detail).toContain(
    'with weight -2',
  );
  expect(filterScriptDiagnostics(translateWithTrackScript({ script, more: 'nopreempt' }))).toEqual([]);
});

it('checks and notify scripts that test or control Keepalived get warnings and become no systemd resource', () => {
  const check =
    'vrrp_script ka {\nscript "/usr/bin/killall -0 keepalived"\n}\nvrrp_track_process kp {\nprocess keepalived\n}\n';
  const tracks = 'track_script {\nka\n}\ntrack_process {\nkp\n}';
  const scripts = 'notify_master "systemctl start keepalived"\nnotify_stop "systemctl stop keepalived"';
  const translation = translateNodes(renderVrrpPair({ lines: [tracks, scripts], before: check }), {
    manageServices: true,
  });
  expect(listDiagnosticCodes({ diagnostics: filterScriptDiagnostics(translation) }).sort()).toEqual([
    'KP383',
    'KP386',
    'KP386',
  ]);
  expect(JSON.stringify(translation.plan?.resources)).not.toContain('systemd:');
});

it('a script that restarts Keepalived gets a warning, but one that only echoes such a command does not', () => {
  expect(
    listDiagnosticCodes({
      diagnostics: filterScriptDiagnostics(
        translateWithTrackScript({ script: 'service keepalived restart' }),
      ),
    }),
  ).toEqual(['KP383']);
  expect(
    filterScriptDiagnostics(translateWithTrackScript({ script: 'echo systemctl stop keepalived' })),
  ).toEqual([]);
});

const buildVirtualServer = (real: string) => `virtual_server 10.0.0.5 3306 {
lb_algo rr
lb_kind DR
protocol TCP
${real}
}
`;
const buildRealServer = (address: string) =>
  `real_server ${address} 3306 {\nnotify_down /usr/local/bin/leave.sh\nTCP_CHECK {\nconnect_timeout 3\n}\n}`;

it('notify_down of the only real server is reported as possibly stopping Keepalived, and preflight scans it', () => {
  const translation = translateWithTrackScript({
    after: (node) => buildVirtualServer(buildRealServer(`10.0.0.1${node}`)),
  });
  const [found] = filterScriptDiagnostics(translation);
  expect(found?.code).toBe('KP384');
  expect(translation.plan?.scripts).toContainEqual(
    expect.objectContaining({ node: 'n2', path: '/usr/local/bin/leave.sh', access: 'look' }),
  );
  const line = /script ".*?"/.exec(found?.help ?? '')?.[0];
  // Add the `script` line that the warning suggests to a configuration, and check that it causes no new diagnostics
  // other than KP169.
  const translationWithAdvice = translateWithTrackScript({ after: () => `vrrp_script own {\n${line}\n}\n` });
  const diagnosticCodes = listDiagnosticCodes(translationWithAdvice).filter((code) => code !== 'KP169');
  expect(diagnosticCodes).toEqual(listDiagnosticCodes(translateWithTrackScript({})));
  // Expect no warning with several real servers. There, notify_down is assumed only to report a failure, not to stop
  // Keepalived.
  expect(
    filterScriptDiagnostics(
      translateWithTrackScript({
        after: () => buildVirtualServer(`${buildRealServer('10.0.0.11')}\n${buildRealServer('10.0.0.12')}`),
      }),
    ),
  ).toEqual([]);
});

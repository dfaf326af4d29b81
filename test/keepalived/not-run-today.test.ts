import { expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseKeepalivedConf } from './understand-text.ts';

/**
 * Returns whether a configuration gets KP158 ("Keepalived does not run this today") under the given release, together
 * with the codes of the other messages. The script security warning KP165 is ignored.
 */
function collectNotRunDiagnostics(text: string, release: Release): [isNotRun: boolean, others: string[]] {
  const codes = parseKeepalivedConf(text, release).codes.filter((code) => code !== 'KP165');
  return [codes.includes('KP158'), codes.filter((code) => code !== 'KP158')];
}

const script = 'vrrp_script chk {\nscript "/usr/bin/chk"\n}\n';
const definitions = [
  script,
  'bfd_instance chk {\nneighbor_ip 192.0.2.9\n}\n',
  'vrrp_track_process chk {\nprocess nginx\n}\n',
  'vrrp_track_file chk {\nfile /run/chk\n}\n',
].join('');
const buildTrackingBlock = (list: string) => `${list} {\nchk\n}`;

/** Builds a sync group of two instances. The first instance has a tracking block of the given kind (track_script…). */
function buildSyncGroupWithTracking(list: string, groupLines = ''): string {
  const group = `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${groupLines}\n}\n`;
  return (
    definitions +
    group +
    renderVrrpInstance({ lines: buildTrackingBlock(list) }) +
    renderVrrpInstance({ id: 2 })
  );
}

// The expected values come from the function vrrp_complete_instance in the source code of each Keepalived release.
it.each<[Release, string, boolean, string[]]>([
  ['2.0.20', 'track_script', false, []],
  ['2.1.0', 'track_script', true, []],
  ['2.1.5', 'track_script', true, []],
  ['2.2.0', 'track_script', false, []],
  ['2.0.20', 'track_file', false, ['KP117']],
  ['2.1.0', 'track_file', true, []],
  ['2.2.1', 'track_file', true, []],
  ['2.2.2', 'track_file', false, ['KP117']],
  ['2.2.1', 'track_bfd', true, []],
  ['2.2.2', 'track_bfd', false, []],
  ['2.1.5', 'track_process', false, []],
])(
  'Keepalived %s is reported as not running the %s of a sync group member: %s',
  (release, list, isLost, others) => {
    expect(collectNotRunDiagnostics(buildSyncGroupWithTracking(list), release)).toEqual([isLost, others]);
  },
);

it('a track_file that Keepalived 2.1.5 fails to run is kept in the parsed instance', () => {
  const [member] = parseKeepalivedConf(buildSyncGroupWithTracking('track_file'), '2.1.5').value.instances;
  expect(member?.trackFiles).toMatchObject([{ name: 'chk', weight: 0 }]);
});

it('Keepalived 2.1.5 is reported as losing the check of an address owner, but not with group tracking', () => {
  const isCheckIgnoredByRelease215 = (text: string) => collectNotRunDiagnostics(text, '2.1.5')[0];
  expect(
    isCheckIgnoredByRelease215(
      buildSyncGroupWithTracking('track_script', buildTrackingBlock('track_script')),
    ),
  ).toBe(false);
  expect(
    isCheckIgnoredByRelease215(buildSyncGroupWithTracking('track_script', 'sync_group_tracking_weight')),
  ).toBe(false);
  expect(
    isCheckIgnoredByRelease215(
      definitions + renderVrrpInstance({ priority: 255, lines: buildTrackingBlock('track_script') }),
    ),
  ).toBe(true);
  expect(
    isCheckIgnoredByRelease215(
      definitions + renderVrrpInstance({ priority: 254, lines: buildTrackingBlock('track_script') }),
    ),
  ).toBe(false);
});

// The expected values come from the function chk_min_cfg in the source code of each Keepalived release. The tests in
// test/daemon confirm them for 2.2.7 with the real daemon.
it.each<[Release, string, boolean]>([
  ['1.4.5', '192.0.2.8', true],
  ['2.0.20', '192.0.2.8', true],
  ['2.1.0', '192.0.2.8', false],
  ['2.2.4', '192.0.2.8', false],
  ['2.2.5', '192.0.2.8', true],
  ['2.2.7', '192.0.2.8', true],
  ['2.2.8', '192.0.2.8', false],
  ['2.4.3', '192.0.2.8', false],
  ['2.4.3', '2001:db8::8', false],
  ['2.4.3', 'fe80::8', true],
])(
  'Keepalived %s is reported as not running a unicast instance with source %s and no interface: %s',
  (release, source, isNotRun) => {
    const [peer, address] = source.includes(':')
      ? ['2001:db8::9', 'fe80::5/64']
      : ['192.0.2.9', '192.0.2.5/24'];
    const lines = `unicast_src_ip ${source}\nunicast_peer {\n${peer}\n}`;
    const text = renderVrrpInstance({ lines, addresses: [`${address} dev eth0`] });
    expect(collectNotRunDiagnostics(text.replace('interface eth0\n', ''), release)[0]).toBe(isNotRun);
    expect(collectNotRunDiagnostics(text, release)[0]).toBe(false);
  },
);

// According to Keepalived's source code, enable_script_security makes keepalived_script the default user from 1.3.6 on.
// The tests in test/daemon confirm this for 2.2.7 with the real daemon.
it.each<[Release, string, string | undefined]>([
  ['1.3.5', '', undefined],
  ['1.3.6', '', 'keepalived_script'],
  ['2.4.3', '', 'keepalived_script'],
  ['2.2.8', 'script_user nobody', 'nobody'],
  ['2.2.8', 'notify_fifo /run/fifo', undefined],
  ['2.2.8', 'notify_fifo /run/fifo root', 'keepalived_script'],
])(
  'in Keepalived %s, enable_script_security after "%s" sets the default script user to %s',
  (release, before, user) => {
    const secure = `global_defs {\n${before}\nenable_script_security\n}\n`;
    const texts = [
      script + renderVrrpInstance({ lines: buildTrackingBlock('track_script') }),
      renderVrrpInstance({ lines: 'notify_master "/usr/bin/note"' }),
    ];
    for (const text of texts) {
      const { value, codes } = parseKeepalivedConf(secure + text, release);
      const calls = [...value.scripts, ...value.instances.flatMap(({ notifyScripts }) => notifyScripts)];
      expect(calls.map((call) => call.user?.user)).toEqual([user]);
      expect(codes.includes('KP158')).toBe(user === 'keepalived_script');
    }
  },
);

it('there is no warning about the keepalived_script user if each script has a user or is not tracked', () => {
  const secure = 'global_defs {\nenable_script_security\n}\n';
  const scriptRunAsRoot =
    script.replace('}', 'user root\n}') + renderVrrpInstance({ lines: buildTrackingBlock('track_script') });
  expect(collectNotRunDiagnostics(secure + scriptRunAsRoot, '2.2.8')).toEqual([false, []]);
  expect(collectNotRunDiagnostics(secure + script + renderVrrpInstance(), '2.2.8')[0]).toBe(false);
});

it('the warning about the keepalived_script user also counts notify_up and MISC_CHECK scripts', () => {
  const server =
    'virtual_server 192.0.2.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind DR\nreal_server 192.0.2.2 80 {\nnotify_up /usr/bin/up\nMISC_CHECK {\nmisc_path /usr/bin/chk\n}\n}\n}\n';
  const { diagnostics } = parseKeepalivedConf(`global_defs {\nenable_script_security\n}\n${server}`);
  const [found] = diagnostics.filter(({ code }) => code === 'KP158');
  expect(found?.summary).toContain('2 scripts');
  expect(found?.detail).toContain('the same applies to the scripts of the load balancer');
});

// For script_user without a name, `keepalived -t` of release 2.2.7 logs "No script username specified". It then falls
// back to the user keepalived_script.
it('script_user without a name is ignored', () => {
  const globals = 'global_defs {\nenable_script_security\nscript_user\n}\n';
  const { value, codes, diagnostics } = parseKeepalivedConf(
    globals + script + renderVrrpInstance({ lines: buildTrackingBlock('track_script') }),
    '2.2.7',
  );
  expect([value.scripts[0]?.user, codes]).toEqual([{ user: 'keepalived_script' }, ['KP107', 'KP158']]);
  expect(diagnostics.at(-1)?.detail).toContain('every script that the cluster still runs');
});

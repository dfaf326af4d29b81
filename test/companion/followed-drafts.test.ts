// Each test follows a draft or a help text to its end, and checks where the service and the VIPs then run.
import { describe, expect, it } from 'vitest';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { recordReadFiles } from '../../src/keepalived/masking/read-files.ts';
import { initCompanion } from '../../src/pipeline/run-stages.ts';
import { translate } from '../lazy-advice.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

interface Setup {
  /** The lines of the instances V4 and V6. */
  readonly v4: readonly string[];
  readonly v6?: readonly string[];
  readonly blocks?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly isActiveActive?: boolean;
  readonly yaml?: string;
  readonly manageServices?: boolean;
}

function buildInput({ v4, v6, blocks = '', files, isActiveActive, yaml, manageServices = false }: Setup) {
  const entries = [120, 110].flatMap((priority, index) => {
    const second = { name: 'V6', id: 6, addresses: ['2001:db8::80/64'] };
    const text =
      renderVrrpInstance({ name: 'V4', id: 80, priority, lines: v4, before: blocks }) +
      (v6
        ? renderVrrpInstance({ ...second, priority: isActiveActive ? 230 - priority : priority, lines: v6 })
        : '');
    const all = Object.entries({ '/etc/keepalived/keepalived.conf': text, ...files });
    return all.map(([path, content]) => [`n${index}${path}`, content]);
  });
  const nodes = ['n0', 'n1'].map((name) => ({
    ...{ name, named: true, path: `${name}/etc/keepalived/keepalived.conf` },
    absoluteIncludes: 'own-tree' as const,
  }));
  const options = { manageServices, ...(yaml && { companion: parseCompanion(yaml) }) };
  return { nodes, files: createMemoryTree(Object.fromEntries(entries)), options };
}

function translateSetup(setup: Setup) {
  const { plan, diagnostics } = translate(buildInput(setup));
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  // The pair has no fencing, and an IPv6 VIP. A fault of Keepalived that the migration ends does not count either.
  const warnings = diagnostics.filter(
    (one) =>
      one.severity !== 'note' &&
      !/KP303|KP394/.test(one.code) &&
      !JSON.stringify(one).includes('problem is gone'),
  );
  return {
    groups: plan.resources.flatMap((one) => (one.kind === 'group' ? one.members.join(' ') : [])),
    warnings: warnings.map(({ code, summary }) => `${code} ${summary}`),
    risks: judgePlan(plan).risks,
    help: (code: string) => diagnostics.find((message) => message.code === code)?.help,
    plan,
  };
}

/** Returns the section `services` of the draft with its remarks, and the enabled lines. */
function draftServices(setup: Setup): { text: string; yaml: string } {
  const text = initCompanion(buildInput(setup)).text?.split('\n\n').at(-1) ?? '';
  return { text: text.replaceAll('\n## ', ' '), yaml: text.replace(/^# /gm, '') };
}

const control = (unit: string): string[] => [
  `notify_master "systemctl start ${unit}"`,
  `notify_backup "systemctl stop ${unit}"`,
];
const defineCheck = (command: string): string => `vrrp_script alive {\nscript "${command}"\n}\n`;
const track = (weight = ''): string => `track_script {\nalive ${weight}\n}`;
const syncGroup = (lines = ''): string => `vrrp_sync_group ALL {\ngroup {\nV4\nV6\n}\n${lines}\n}\n`;
const byFile = ['notify_master "/opt/turn start"', 'notify_backup "/opt/turn stop"'];
const fencing = 'fencing: { devices: { hypervisor: { kind: xvm, nodes: [n0, n1] } } }\n';

describe('one service behind two instances', () => {
  const advice = 'put V4 and V6 into one vrrp_sync_group';
  const blocks = defineCheck('systemctl is-active squid');
  const lines = [...control('squid'), track()];
  const files = { '/opt/turn': '#!/bin/sh\nsystemctl "$1" squid\n' };
  const together = [expect.stringMatching(/192\.0\.2\.80 .*2001.* squid\b/)];
  const follows = 'services: { squid: { follows: V4, agent: "systemd:squid" } }';

  it.each<[string, Setup]>([
    ['both control and test it', { blocks, v4: lines, v6: lines }],
    ['both only control it', { v4: control('squid'), v6: control('squid') }],
    ['the first only tests it', { blocks, v4: [track()], v6: lines }],
  ])('is drafted with a sync group if %s', (_, setup) => {
    const { text, yaml } = draftServices(setup);
    expect(text).toContain(advice);
    expect(translateSetup({ ...setup, yaml }).warnings).not.toEqual([]);
    const { groups, warnings } = translateSetup({
      ...setup,
      yaml,
      blocks: (setup.blocks ?? '') + syncGroup(),
    });
    expect(groups).toEqual(together);
    expect(warnings).toEqual([]);
  });

  it('stays with both VIPs after the help of KP358, and keeps the weight of another check', () => {
    const other = 'vrrp_script uplink {\nscript "test -e /run/uplink"\n}\n';
    const trackOther = 'track_script {\nuplink weight -30\n}';
    const both = [...byFile, track('weight -30'), trackOther];
    const help = translateSetup({ blocks: blocks + other, v4: both, v6: both, files }).help('KP358');
    expect(help).toMatch(new RegExp(`follows: V4.*remove alive.*${advice}.*with a weight .* to that group`));
    const after = translateSetup({ blocks: other + syncGroup(trackOther), v4: [], v6: [], yaml: follows });
    expect([after.groups, after.warnings]).toEqual([together, []]);
    expect(after.plan.constraints).toContainEqual(expect.objectContaining({ score: -30 }));
  });

  it.each<[string, Setup]>([
    ['a notify line', { v4: control('squid'), v6: control('squid') }],
    ['a script file', { v4: byFile, v6: byFile, files }],
  ])('gets that advice if it follows one instance, and %s of the other stops it', (_, setup) => {
    expect(translateSetup({ ...setup, yaml: follows }).help('KP357')).toContain(advice);
    const edited = { '/opt/turn': '#!/bin/sh\nlogger "$1"\n' };
    const after = translateSetup({ ...setup, files: edited, yaml: follows, blocks: syncGroup() });
    expect([after.groups, after.warnings]).toEqual([together, []]);
  });

  it('is managed by --manage-services after the advised sync group', () => {
    const setup = { v4: control('squid'), v6: control('squid'), manageServices: true };
    const helps = translate(buildInput(setup)).diagnostics.map(({ help }) => help);
    expect(helps).toContainEqual(expect.stringContaining(advice));
    expect(translateSetup({ ...setup, blocks: syncGroup() }).groups).toEqual(together);
  });

  it.each([
    ['nfs-server', /^nfs-fs nfs-server .*192\.0\.2\.80 .*2001.* nfs-notify$/],
    ['nfs-ganesha', /^nfs-fs .*192\.0\.2\.80 .*2001.* nfs$/],
  ])('gets one disk and one server in the draft if it is %s', (unit, members) => {
    const both = [
      `notify_master "/bin/sh -c 'mount -t xfs /dev/vdb /export; systemctl start ${unit}'"`,
      `notify_backup "/bin/sh -c 'systemctl stop ${unit}; umount /export'"`,
    ];
    const { text, yaml } = draftServices({ v4: both, v6: both });
    expect(text).toContain(advice);
    const after = translateSetup({ v4: both, v6: both, blocks: syncGroup(), yaml: fencing + yaml });
    expect([after.groups, after.warnings]).toEqual([[expect.stringMatching(members)], []]);
  });

  it.each<[string, Setup]>([
    ['they prefer different nodes', { v4: lines, v6: lines, blocks, isActiveActive: true }],
    ['no script stops it', { v4: lines.toSpliced(1, 1), v6: lines.toSpliced(1, 1), blocks }],
  ])('stays a clone if %s', (_, setup) => {
    const { text } = draftServices(setup);
    expect([text.includes('clone: true'), text.includes(advice)]).toEqual([true, false]);
  });
});

describe('an NFS gateway to a cluster file system', () => {
  const blocks = defineCheck('/opt/alive');
  const withCheck = (commands: string) => ({ '/opt/alive': `#!/bin/sh\n${commands}\n` });
  const port = 'ss -ltn | grep -q :2049';
  const skipOnStandby = 'ip address | grep -q 192.0.2.80 || exit 0';
  const exporting = (...fsals: string[]) =>
    fsals.map((name) => `EXPORT {\n  Path = "/a#b"; fsal { name = "${name}"; }\n}\n`).join('');
  const withConf = (text: string, check = port) => ({
    ...withCheck(check),
    '/etc/ganesha/ganesha.conf': text,
  });
  const controlled = [track(), ...control('nfs-ganesha')];
  const portOnMaster = `${skipOnStandby}\n${port}`;

  it.each<[string, Setup]>([
    ['its notify lines name it', { v4: controlled, files: withCheck(portOnMaster) }],
    ['its check names it', { v4: [track()], files: withCheck('pidof ganesha.nfsd && showmount -e') }],
    ['one export is local', { v4: controlled, files: withConf(exporting('Ceph', 'XFS'), portOnMaster) }],
    [
      'Ceph is commented out',
      { v4: [track()], files: withConf(`# FSAL { Name = CEPH; }\n${exporting('VFS')}`) },
    ],
    ['it includes a file', { v4: [track()], files: withConf(`${exporting('CEPH')}%include "more.conf"`) }],
  ])('is not assumed for a Ganesha if %s, and the draft with a disk ends the risk', (_, given) => {
    const setup = { ...given, blocks };
    const { risks, help } = translateSetup(setup);
    expect(risks).toMatchObject([{ kind: 'data-maybe-at-risk' }]);
    expect(help('KP500')).toContain('a service with `ganesha`');
    const after = translateSetup({ ...setup, yaml: fencing + draftServices(setup).yaml });
    expect([after.groups, after.risks]).toEqual([[expect.stringMatching(/^nfs-fs .* nfs$/)], []]);
  });

  it('is not assumed from a ganesha.conf beside a check of the server of the kernel', () => {
    const files = withConf(exporting('CEPH'), 'systemctl is-active nfs-server');
    expect(translateSetup({ v4: [track()], blocks, files }).help('KP500')).toContain('a service with `nfs`');
  });

  it('passes only the FSALs of its ganesha.conf on to the page', () => {
    const files = withConf('EXPORT { FSAL { Name = CEPH; Secret_Access_Key = "open"; User_Id = bob; } }');
    const { originals } = recordReadFiles(buildInput({ v4: [track()], blocks, files }));
    expect(originals.get('n0/etc/ganesha/ganesha.conf')).toMatchObject({
      text: expect.stringMatching(/^#.*\nFSAL \{ Name = CEPH; \}\n$/),
    });
  });

  it.each<[string, Setup]>([
    ['its Ganesha exports CephFS', { v4: controlled, files: withConf(exporting('Ceph'), portOnMaster) }],
    ['only ganesha.conf names the server', { v4: [track()], files: withConf(exporting('GLUSTER')) }],
    [
      'its check names Gluster',
      { v4: [track()], files: withCheck('pidof glusterd && rpcinfo -t localhost nfs') },
    ],
  ])('gets no advice about a disk or the server of the kernel if %s', (_, given) => {
    const setup = { ...given, blocks };
    const { text, yaml } = draftServices(setup);
    expect(text).not.toMatch(/disk|exports|nfs:/);
    for (const { plan, risks, help } of [translateSetup(setup), translateSetup({ ...setup, yaml })]) {
      expect([risks.filter(({ kind }) => kind.startsWith('data')), help('KP500')]).toEqual([[], undefined]);
      expect(JSON.stringify(plan.manualSteps)).not.toMatch(/on a disk|`nfs`/);
    }
  });

  it('is drafted as a Ganesha with one server scope that moves with the VIP', () => {
    const setup = { v4: control('nfs-ganesha') };
    const { groups, plan, warnings } = translateSetup({ ...setup, yaml: draftServices(setup).yaml });
    expect([groups, warnings]).toEqual([[expect.stringMatching(/192\.0\.2\.80 nfs-ganesha$/)], []]);
    expect(plan.files.map(({ path }) => path)).toContain('/usr/local/lib/kp2pcm/ganesha-host-name.sh');
  });

  it('has two ways out of KP658 if its check names only the port', () => {
    const setup = { v4: [track()], blocks, files: withCheck(port) };
    expect(translateSetup(setup).risks).toMatchObject([
      { text: expect.stringMatching(/CephFS.*accept KP658/) },
    ]);
    const accepted = translateSetup({ ...setup, yaml: 'accepted: [{ message: KP658, reason: CephFS }]' });
    expect(accepted.risks).toMatchObject([{ accepted: 'CephFS' }]);
    const { text, yaml } = draftServices(setup);
    expect(text).toContain('replace the key nfs and its exports with "ganesha: {}"');
    expect(
      translateSetup({ ...setup, yaml: yaml.replace(/ {4}nfs:.*/s, '    ganesha: {}') }).help('KP500'),
    ).toBeUndefined();
  });

  it('differs from a Ganesha on a disk, which is advised and drafted with that disk', () => {
    const v4 = [
      track(),
      `notify_master "/bin/sh -c 'mount -t xfs /dev/vdb /export; systemctl start nfs-ganesha'"`,
    ];
    const setup = { v4, blocks, files: withCheck(`${skipOnStandby}\n${port}`) };
    const { help } = translateSetup(setup);
    for (const code of ['KP500', 'KP501']) expect(help(code)).toContain('a service with `ganesha`');
    const after = translateSetup({ ...setup, yaml: fencing + draftServices(setup).yaml });
    expect([after.groups, after.risks, after.help('KP500')]).toEqual([
      [expect.stringMatching(/^nfs-fs .* nfs$/)],
      [],
      undefined,
    ]);
  });
});

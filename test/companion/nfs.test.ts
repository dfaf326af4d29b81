import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseExports } from '../../src/keepalived/services/storage-files.ts';
import type { TranslateInput } from '../../src/pipeline/input-and-result.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { buildTranslateInputForFixture, cases } from '../fixtures.ts';
import { createMemoryTree, listDiagnosticCodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

/**
 * Returns the translation input for two identical nodes. `lines` are added to their vrrp_instance. `files` are
 * additional files on each node, such as /etc/exports.
 */
function buildTwoNodeInput(
  lines: readonly string[],
  files: Readonly<Record<string, string>> = {},
): TranslateInput {
  const check = 'vrrp_script chk {\nscript "systemctl is-active nfs-server"\ninterval 2\n}\n';
  const nodeFiles = {
    ...files,
    '/etc/keepalived/keepalived.conf': check + renderVrrpInstance({ id: 50, lines }),
  };
  const names = ['lb1', 'lb2'];
  const all = names.flatMap((name) => Object.entries(nodeFiles).map(([path, text]) => [name + path, text]));
  const nodeOf = (name: string) => ({ name, path: `${name}/etc/keepalived/keepalived.conf`, named: true });
  return {
    nodes: names.map((name) => ({ ...nodeOf(name), absoluteIncludes: 'own-tree' })),
    files: createMemoryTree(Object.fromEntries(all)),
    options: {},
  };
}

const tracked = 'track_script {\nchk\n}';
const mounting = ['notify_master "/bin/mount /dev/sdb1 /data"', 'notify_backup "/bin/umount /data"'];
const fencing = 'fencing: { devices: { vm: { kind: xvm, nodes: [lb1, lb2] } } }\n';
const service = `services:
  nfs:
    follows: VI_50
    nfs:
      filesystem: { device: /dev/sdb1, directory: /data, type: ext4 }
      exports: [{ directory: /data/share, clients: "*" }]
`;

const translateWithSettings = (input: TranslateInput, settings: string) =>
  translate({ ...input, options: { companion: parseCompanion(settings) } });
const listStorageDiagnosticCodes = (input: TranslateInput, settings = '') =>
  listDiagnosticCodes(translateWithSettings(input, settings)).filter((code) => code.startsWith('KP50'));
const readSuggestedSettings = (input: TranslateInput) =>
  (initCompanion(input).text ?? '').replace(/^# /gm, '');

const stateScript = `#!/bin/bash
DISK=/dev/drbd0
case $3 in
  MASTER)
    drbdadm primary r0
    mount -t xfs -o noatime $DISK /srv/nfs >/dev/null 2>&1
    systemctl start nfs-kernel-server
    ;;
  *)
    logger "leaving"
    systemctl stop nfs-kernel-server
    umount -f /srv/nfs
    drbdadm secondary r0
    ;;
esac
`;

describe('the translation of an NFS server or a mounted disk', () => {
  it('adds a manual step for a mount without fencing', () => {
    const steps = translate(buildTwoNodeInput([tracked, ...mounting])).plan?.manualSteps ?? [];
    const step = steps.find(({ title }) => title === 'Let the cluster manage the disk');
    expect(step?.instruction).toMatch(/mounts \/dev\/sdb1.*destroys the data/);
  });

  it('reports the NFS server, and warns about a mount without fencing', () => {
    expect(listStorageDiagnosticCodes(buildTwoNodeInput([tracked, ...mounting]))).toEqual(['KP500', 'KP501']);
  });

  it('warns of a mount in a notify script with fencing too', () => {
    expect(listStorageDiagnosticCodes(buildTwoNodeInput(mounting), fencing)).toEqual(['KP502']);
  });

  it.each([
    'sudo mount /dev/sdb1 /srv/data',
    '/usr/bin/timeout 30 /bin/mount /srv/data',
    'systemctl start srv-data.mount',
  ])('recognises the mount in: %s', (command) => {
    const input = buildTwoNodeInput(['notify_master /opt/up.sh'], { '/opt/up.sh': `${command}\n` });
    expect(listStorageDiagnosticCodes(input)).toEqual(['KP501']);
    expect(parseCompanion(readSuggestedSettings(input)).services).toMatchObject([
      { what: { filesystem: { directory: '/srv/data' } } },
    ]);
  });

  it('warns if a notify script still runs and mounts a disk that the cluster manages', () => {
    const input = buildTwoNodeInput(['notify /opt/state.sh'], {
      '/opt/state.sh': stateScript.replace('umount', 'fuser -km /srv/nfs; umount'),
    });
    const { plan, diagnostics } = translateWithSettings(input, readSuggestedSettings(input));
    expect(diagnostics.find(({ code }) => code === 'KP381')?.summary).toContain('which the cluster manages');
    expect(plan?.manualSteps.map(({ instruction }) => instruction).join()).toContain('`drbdadm primary`');
  });

  it.each(['files:/export /mnt', '-t cifs //files/share /mnt', '--bind /a /b', '-o remount,rw /data'])(
    'does not treat "mount %s" as a shared disk',
    (words) =>
      expect(listStorageDiagnosticCodes(buildTwoNodeInput([`notify_master "/bin/mount ${words}"`]))).toEqual(
        [],
      ),
  );

  it('gives the usual NFS group and monitor intervals, with kp2pcm wrappers only for Filesystem and exportfs', () => {
    const { plan, diagnostics } = translateWithSettings(
      buildTwoNodeInput([tracked, ...mounting]),
      fencing + service,
    );
    if (!plan) throw new Error('no plan');
    const { primitive, primitives } = getResourceLookupTables(plan);
    const members = plan.resources.flatMap((resource) => (resource.kind === 'group' ? resource.members : []));
    const described = members.map((id) => {
      const monitor = primitive(id)?.operations.find(({ name }) => name === 'monitor');
      return `${primitive(id)?.agent.replace('ocf:heartbeat:', '')} ${monitor?.options['interval']}`;
    });
    expect(described).toEqual([
      'ocf:kp2pcm:Filesystem 20s',
      'nfsserver 10s',
      'ocf:kp2pcm:exportfs 10s',
      'IPaddr2 10s',
      'nfsnotify 30s',
    ]);
    expect(primitives.flatMap(({ agent }) => (agent.includes('kp2pcm') ? agent : []))).toEqual([
      'ocf:kp2pcm:Filesystem',
      'ocf:kp2pcm:exportfs',
    ]);
    expect(primitive('nfs-server')?.attributes['nfs_server_scope']).toBe('nfs-192.0.2.50');
    expect(plan.files.map(({ path }) => path)).toEqual([
      '/usr/lib/ocf/resource.d/kp2pcm/Filesystem',
      '/usr/lib/ocf/resource.d/kp2pcm/exportfs',
      '/etc/systemd/system/nfsdcld.service.d/kp2pcm.conf',
      '/etc/systemd/system/fsidd.service.d/kp2pcm.conf',
      '/etc/nfs.conf.d/kp2pcm.conf',
    ]);
    expect(diagnostics.find(({ code }) => code === 'KP354')?.detail).toContain('the VIPs are down too');
    expect(listDiagnosticCodes({ diagnostics }).filter((code) => /^KP(?:355|381|50.)$/.test(code))).toEqual([
      'KP503',
    ]);
  });

  it.each([
    ['another command', 'mount /data\nsystemctl start smbd\n'],
    ['another disk', 'mount /data\nmount /dev/sdc1 /other\n'],
    ['another export', 'mount /data\nexportfs 10.0.0.1:/data/private\n'],
    ['a command on another node', 'ssh peer umount /data\nmount /data\n'],
    ['a write to a file', 'mount /data\necho 1 >/run/master\n'],
    ['DRBD, which the instance does not follow', 'drbdadm primary r0\nmount /data\n'],
    ['an unknown content', undefined],
  ])('still runs a notify script with %s', (_, text) => {
    const input = buildTwoNodeInput(
      ['notify_master /opt/up.sh'],
      text === undefined ? {} : { '/opt/up.sh': text },
    );
    const { plan } = translateWithSettings(input, fencing + service);
    expect(plan?.resources.map(({ id }) => id)).toContain('notify-VI_50');
    expect(plan?.manualSteps.map(({ title }) => title)).toContain(
      'Remove nfs from the notify scripts of VI_50',
    );
  });
});

describe('kp2pcm init', () => {
  it('says that an fsid is new if /etc/exports has none', () => {
    const runInitWithExportOptions = (options: string) =>
      initCompanion(buildTwoNodeInput([tracked, ...mounting], { '/etc/exports': `/data *(${options})\n` }))
        .text;
    expect(runInitWithExportOptions('rw')).toContain('The fsid of /data is new.');
    expect(runInitWithExportOptions('rw,fsid=7')).not.toContain('is new.');
  });

  it('proposes the services of the example in docs/guide/nfs.md', () => {
    const fixture = cases.find(({ name }) => name === 'companion/nfs-three-nodes');
    if (!fixture) throw new Error('no fixture');
    const input = buildTranslateInputForFixture(fixture);
    const settings = readFileSync(`${fixture.folder}/kp2pcm.yaml`, 'utf8');
    const serializeServices = (text: string) =>
      parseCompanion(text).services.map(({ what }) =>
        JSON.stringify(what, (key, value) => (key === 'at' ? undefined : value)),
      );
    expect(serializeServices(readSuggestedSettings(input))).toEqual(serializeServices(settings));
    expect(readFileSync(new URL('../../docs/guide/nfs.md', import.meta.url), 'utf8')).toContain(settings);
  });

  it('proposes the nfs-ganesha of docs/guide/nfs.md for a script that starts it on a disk', () => {
    const input = buildTwoNodeInput([
      `notify_master "/bin/sh -c 'mount -t ext4 /dev/sdb1 /data; systemctl start nfs-ganesha'"`,
      `notify_backup "/bin/sh -c 'systemctl stop nfs-ganesha; umount /data'"`,
    ]);
    const guide = readFileSync(new URL('../../docs/guide/nfs.md', import.meta.url), 'utf8');
    const [, example = ''] = /## 2\. Write kp2pcm\.yaml.*?```yaml\n(.*?)```/s.exec(guide) ?? [];
    const filesystem = { device: '/dev/sdb1', directory: '/data', type: 'ext4' };
    for (const text of [readSuggestedSettings(input), example])
      expect(parseCompanion(text).services).toMatchObject([{ what: { ganesha: { filesystem } } }]);
  });

  it.each([
    ['companion/ganesha', '2s'],
    ['replicated/drbd-nfs', '10s'],
  ])('monitors the VIP of %s every %s, so that no lease of a client ends without it', (name, interval) => {
    const { addresses, primitive } = getResourceLookupTables(getFixturePlan(name));
    const intervals = addresses.map(({ resource }) => primitive(resource).operations[0].options.interval);
    expect(intervals).toEqual([interval]);
  });

  it('asks for no restart of nfs-ganesha', () => {
    const fixture = cases.find(({ name }) => name === 'companion/ganesha');
    if (!fixture) throw new Error('no fixture');
    const { plan } = translate(buildTranslateInputForFixture(fixture));
    expect(plan?.manualSteps.filter(({ when }) => when === 'after')).toEqual([]);
  });

  it('keeps the order of nested disks below nfs-ganesha', () => {
    const mounts = 'mount /dev/sdb1 /data; mount /dev/sdc1 /data/more';
    const input = buildTwoNodeInput([`notify_master "/bin/sh -c '${mounts}; systemctl start nfs-ganesha'"`]);
    expect(readSuggestedSettings(input)).toMatch(/"\/data".*ganesha:.*"\/data\/more"/s);
  });

  it('advises to edit a script that mounts a disk only if it has further commands', () => {
    const { text } = initCompanion(
      buildTwoNodeInput([`notify_master "/bin/sh -c 'mount /dev/sdb1 /data; systemctl start smbd'"`]),
    );
    expect(text).toContain('systemd:smbd');
    expect(text).toContain('(KP381)');
    expect(text).not.toContain('Remove the commands');
  });

  it('marks the file system type and the export as examples if the scripts do not reveal them', () => {
    const text = initCompanion(buildTwoNodeInput([tracked, ...mounting])).text ?? '';
    expect(text).toContain('These values are examples: type.');
    expect(text).toContain('The export is an example');
    expect(text).toMatch(/- directory: "?\/data\/share/);
    expect(parseCompanion(text.replace(/^# /gm, '')).services).toMatchObject([
      { what: { nfs: { filesystem: { device: '/dev/sdb1', directory: '/data' } } } },
    ]);
  });

  it('proposes a DRBD-backed NFS service from a notify script, and the service replaces that script', () => {
    const exports = '/srv/nfs/a 10.0.0.0/8(rw) backup(ro)\n/srv/nfs/b *(ro,fsid=1)\n';
    const input = buildTwoNodeInput(['notify /opt/state.sh'], {
      '/opt/state.sh': stateScript,
      '/etc/exports': exports,
    });
    const proposals = readSuggestedSettings(input);
    expect(parseCompanion(proposals)).toMatchObject({
      instances: [{ follows: { value: 'drbd-r0' } }],
      services: [
        {
          what: {
            nfs: {
              filesystem: { device: '/dev/drbd0', directory: '/srv/nfs', type: 'xfs', options: 'noatime' },
              exports: ['2', '2', '1'].map((value) => ({ fsid: { value } })),
            },
          },
        },
      ],
    });
    expect(listStorageDiagnosticCodes(input, proposals)).toEqual(['KP503']);
    expect(translateWithSettings(input, proposals).plan?.resources.map(({ id }) => id)).not.toContain(
      'notify-VI_50',
    );
  });
});

it('parseExports reads quotes, octal escapes, default options, continuation lines and comments', () => {
  const text = '# old\n"/a b" -sync one(rw) \\\n  two # note\n/c\\040d (ro)\n/e\n';
  expect(parseExports(text)).toEqual([
    { directory: '/a b', clients: 'one', options: 'sync,rw' },
    { directory: '/a b', clients: 'two', options: 'sync' },
    { directory: '/c d', clients: '*', options: 'ro' },
    { directory: '/e', clients: '*', options: '' },
  ]);
});

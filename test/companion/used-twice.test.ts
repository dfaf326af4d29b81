import { describe, expect, it } from 'vitest';
import { assignFsidsToNfsExports } from '../../src/mapping/model/export-fsids.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

const independentInstances = renderVrrpInstance({ id: 1 }) + renderVrrpInstance({ id: 2 });
const instancesInSyncGroup = `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${independentInstances}`;

const translateWithServices = (services: string, text = independentInstances) =>
  translateNodes(
    { lb1: text, lb2: text },
    { companion: parseCompanion(`fencing: none\nservices:\n${services}`) },
  );

const listErrorCodesAndLines = (services: string, configuration?: string) =>
  translateWithServices(services, configuration)
    .diagnostics.filter(({ severity }) => severity === 'error')
    .map(({ code, at, notes }) => [code, at?.line, ...notes.map((note) => note.at?.line)]);

const formatFilesystemYaml = (device: string, directory: string, type = 'ext4') =>
  `filesystem: { device: ${device}, directory: ${directory}, type: ${type} }`;
const formatNfsExportYaml = (name: string) => `nfs: { exports: [{ directory: /${name}, clients: "*" }] }`;

describe('two services in kp2pcm.yaml', () => {
  it.each([
    ['a disk', formatFilesystemYaml('/dev/x', '/a'), formatFilesystemYaml('/dev/x', '/b')],
    ['a directory', formatFilesystemYaml('/dev/x', '/a'), formatFilesystemYaml('/dev/y', '/a/')],
    [
      'a disk, and one names the Filesystem agent directly',
      formatFilesystemYaml('/dev/x', '/a'),
      'agent: ocf:heartbeat:Filesystem, parameters: { device: /dev/x, directory: /b, fstype: xfs }',
    ],
    ['the NFS server', formatNfsExportYaml('a'), formatNfsExportYaml('b')],
    ['the NFS server, and one names its systemd unit', formatNfsExportYaml('a'), 'agent: systemd:nfs-server'],
    ['the configuration of nginx', 'nginx: {}', 'nginx: { configuration: /etc/nginx/nginx.conf }'],
    ['the configuration of nginx, and one names its systemd unit', 'agent: systemd:nginx', 'nginx: {}'],
    ['the configuration of Apache', 'agent: ocf:heartbeat:apache', 'agent: systemd:httpd'],
    [
      'a volume group',
      'agent: ocf:heartbeat:LVM-activate, parameters: { vgname: v }',
      'agent: ocf:heartbeat:LVM-activate, parameters: { vgname: v }',
    ],
  ])('that follow different instances are refused if they share %s', (_what, one, other) => {
    const services = `  one: { follows: VI_1, ${one} }\n  two: { follows: VI_2, ${other} }\n`;
    expect(listErrorCodesAndLines(services)).toEqual([['KP450', 4, 3]]);
  });

  it.each([
    ['different disks', formatFilesystemYaml('/dev/x', '/a'), formatFilesystemYaml('/dev/y', '/b')],
    [
      'the same remote NFS share',
      formatFilesystemYaml('s:/x', '/a', 'nfs4'),
      formatFilesystemYaml('s:/x', '/b', 'nfs4'),
    ],
    ['nginx with different configuration files', 'nginx: {}', 'nginx: { configuration: /etc/nginx/b.conf }'],
  ])('that follow different instances are accepted with %s', (_what, one, other) => {
    expect(
      listErrorCodesAndLines(`  one: { follows: VI_1, ${one} }\n  two: { follows: VI_2, ${other} }\n`),
    ).toEqual([]);
  });

  it('in one sync group may mount the same disk on two directories, but not on the same one', () => {
    const buildServicesOnOneDisk = (directory: string) =>
      `  one: { follows: VI_1, ${formatFilesystemYaml('/dev/x', '/a')} }\n  two: { follows: VI_2, ${formatFilesystemYaml('/dev/x', directory)} }\n`;
    expect(listErrorCodesAndLines(buildServicesOnOneDisk('/b'), instancesInSyncGroup)).toEqual([]);
    expect(listErrorCodesAndLines(buildServicesOnOneDisk('/a'), instancesInSyncGroup)).toEqual([
      ['KP450', 4, 3],
    ]);
  });

  it('may export from different nodes if the NFS server is a clone', () => {
    const formatDiskAndExportYaml = (number: number) =>
      `  disk${number}: { follows: VI_${number}, ${formatFilesystemYaml(`/dev/x${number}`, `/srv/${number}`)} }\n` +
      `  export${number}: { follows: VI_${number}, start: before, agent: ocf:heartbeat:exportfs, parameters: { directory: /srv/${number}, clientspec: "*", fsid: ${number} } }\n`;
    const server = '  server: { clone: true, agent: systemd:nfs-server, needed-by: [VI_1, VI_2] }\n';
    expect(listErrorCodesAndLines(server + formatDiskAndExportYaml(1) + formatDiskAndExportYaml(2))).toEqual(
      [],
    );
  });
});

describe('the "after" keys of services in kp2pcm.yaml', () => {
  const formatOrderedServices = (...steps: readonly (readonly [string, string])[]) =>
    steps
      .map(([name, after]) => `  ${name}: { clone: true, agent: "systemd:${name}", after: ${after} }\n`)
      .join('');

  it.each([
    ['a service that starts after itself', formatOrderedServices(['a', 'a']), [['KP451', 3]]],
    ['a cycle of two services', formatOrderedServices(['a', 'b'], ['b', 'a']), [['KP451', 3, 4]]],
    [
      'a cycle of three services, and a fourth outside it',
      formatOrderedServices(['x', 'a'], ['a', 'b'], ['b', 'c'], ['c', 'a']),
      [['KP451', 4, 5, 6]],
    ],
    [
      'no cycle',
      `${formatOrderedServices(['a', '[VI_1, b, c]'], ['b', 'c'])}  c: { clone: true, agent: "systemd:c" }\n`,
      [],
    ],
  ])('cause an error with the lines of the cycle only if there is one: %s', (_what, services, expected) => {
    expect(listErrorCodesAndLines(services)).toEqual(expected);
  });
});

describe('NFS exports', () => {
  const buildExportsWithFsids = (...fsids: readonly (string | undefined)[]) =>
    fsids.map((value) =>
      value === undefined
        ? {}
        : { fsid: { value, at: { file: '', line: 1, column: 1, endLine: 1, endColumn: 1 } } },
    );

  it('without an fsid are numbered by position, and avoid the explicit fsids', () => {
    expect(assignFsidsToNfsExports(buildExportsWithFsids(undefined, '7', undefined))).toEqual([
      '1',
      '7',
      '3',
    ]);
    expect(assignFsidsToNfsExports(buildExportsWithFsids(undefined, '1'))).toEqual(['10001', '1']);
  });

  it('keep their fsids when another export is appended', () => {
    const before = buildExportsWithFsids(undefined, '1', undefined);
    for (const added of [undefined, '5', '2'])
      expect(assignFsidsToNfsExports([...before, ...buildExportsWithFsids(added)]).slice(0, 3)).toEqual(
        assignFsidsToNfsExports(before),
      );
  });

  it('of different directories are refused if they have the same fsid', () => {
    const formatExportsWithSameFsid = (second: string) =>
      `  a: { follows: VI_1, nfs: { exports: [ { directory: /x, clients: "10.0.0.1", fsid: 5 }, { directory: ${second}, clients: "10.0.0.2", fsid: "05" } ] } }\n`;
    expect(listErrorCodesAndLines(formatExportsWithSameFsid('/y'))).toEqual([['KP452', 3, 3]]);
    expect(listErrorCodesAndLines(formatExportsWithSameFsid('/x'))).toEqual([]);
  });
});

describe('NFSv3 clients', () => {
  const { plan } = translateWithServices(`  share: { follows: VI_1, ${formatNfsExportYaml('a')} }\n`);
  if (!plan) throw new Error('no plan');

  it('get lock notifications from a resource that starts after the VIP, not from the NFS server', () => {
    const group = plan.resources.find(({ id }) => id === 'VI_1');
    expect(group?.kind === 'group' && group.members).toEqual([
      ...['share-server', 'share-export-1', 'vip-192.0.2.1', 'share-notify'],
    ]);
    const attributes = plan.resources.flatMap((resource) =>
      resource.kind === 'primitive' ? [[resource.id, resource.attributes]] : [],
    );
    expect(Object.fromEntries(attributes)).toMatchObject({
      'share-server': { nfs_no_notify: 'true' },
      'share-notify': { source_host: '192.0.2.1' },
    });
  });
});

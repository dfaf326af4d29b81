import { expect, it } from 'vitest';
import type { Rehearsal } from '../../../src/rehearsal/result.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const directory = useTemporaryDirectory();

interface Case {
  readonly options: string;
  readonly lines?: string;
  /** A node with 0 has no instance. */
  readonly priorities?: readonly number[];
  readonly yaml?: string;
  /** The number of nodes that hold the VIP while the nodes have no contact. */
  readonly owners?: number;
}

const checkLines = 'track_script {\nchk_haproxy\n}';
const nginxLines = ['master start', 'backup stop', 'fault stop', 'stop stop']
  .map((words) => words.replace(/(\w+) (\w+)/, 'notify_$1 "/usr/bin/systemctl $2 nginx"'))
  .join('\n');
const fenceYaml = 'fencing: { devices: { power: { agent: fence_ipmilan, nodes: [lb1, lb2, lb3] } } }\n';

const cases: Readonly<Record<string, Case>> = {
  'a service whose check runs every second': {
    options: '--manage-services --events check',
    lines: 'track_script {\nchk_named\n}',
  },
  'a service that replaces notify scripts': { options: '--manage-services --quick', lines: nginxLines },
  'three nodes, fencing and a service': {
    options: '--manage-services --quick',
    lines: checkLines,
    priorities: [150, 100, 50],
    yaml: fenceYaml,
  },
  'a virtual MAC address, a cluster name and a pcs version': {
    options: '--vmac macvlan --cluster-name edge --pcs 0.11 --quick',
    lines: 'use_vmac',
  },
  'a watchdog': { options: '--quorum-device qnetd --fencing watchdog --events contact', owners: 1 },
  'a bystander': { options: '--bystander lb3 --events contact', priorities: [150, 100, 0], owners: 1 },
  'fenced nodes that freeze without quorum': {
    options: '--quorum freeze --events contact',
    priorities: [150, 100, 50],
    yaml: fenceYaml,
    owners: 1,
  },
  'three nodes that ignore quorum': {
    options: '--quorum ignore --events contact',
    priorities: [150, 100, 50],
    owners: 2,
  },
};

const writeConfiguration = (priority: number, lines = ''): string =>
  priority === 0
    ? 'global_defs {\n}\n'
    : `global_defs {\nscript_user root\n}
${lines.includes('chk_haproxy') ? 'vrrp_script chk_haproxy {\nscript "/usr/bin/killall -0 haproxy"\ninterval 2\n}' : ''}
${lines.includes('chk_named') ? 'vrrp_script chk_named {\nscript "/usr/bin/pidof named"\n}' : ''}
vrrp_instance VI_1 {\ninterface eth0\nvirtual_router_id 51\npriority ${priority}
virtual_ipaddress {\n192.0.2.10/24\n}\n${lines}\n}\n`;

it.skipIf(!canRunClusterTests()).each(Object.entries(cases))(
  'a cluster with %s passes a rehearsal',
  async (_, { options, lines, priorities = [150, 100], yaml, owners }) => {
    const files = Object.fromEntries(
      priorities.map((priority, at) => [`lb${at + 1}.conf`, writeConfiguration(priority, lines)]),
    );
    directory.write({ ...files, ...(yaml && { 'kp2pcm.yaml': yaml }) });
    const words = ['rehearse', '--format', 'json', ...options.split(' '), ...Object.keys(files)];
    const { exitCode, stdout, stderr } = await directory.kp2pcm(words);
    expect(stdout, stderr).not.toBe('');
    const { events }: Rehearsal = JSON.parse(stdout);
    expect(events.flatMap(({ title, problems = [] }) => problems.map((text) => `${title}: ${text}`))).toEqual(
      [],
    );
    expect(events.find(({ kind }) => kind === 'contact')?.pacemaker?.vips[0]?.after.length).toBe(owners);
    expect(exitCode).toBe(0);
  },
);

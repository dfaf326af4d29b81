// A trouble of one node must never stop a VIP that another node could hold. Three steps show that:
// 1. Pacemaker keeps the VIPs up after each exit code of each resource, except for 6, "not configured".
// 2. The source of each agent gives 6 only for its parameters, or the plan has a defence against it.
// 3. The defences work with the real agents.
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan, Primitive } from '../../src/plan/plan.ts';
import { localCausesByAgent, unwrapAgent } from '../../src/plan/wrapped-agents.ts';
import { runsEverything } from '../all-inputs.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { SimulatedCluster } from '../mapping/crm-transitions.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts } from './address-hosts.ts';
import { callScriptOnHost, findResource, ocfRoot, runDistributionAgent } from './distribution-agents.ts';
import type { RoutingHost } from './routing-host.ts';

afterEach(destroyTestHosts);

const [success, notInstalled, notConfigured] = [0, 5, 6];

function planServices(services: object, before = '', lines: readonly string[] = []): Plan {
  const companion = parseCompanion(JSON.stringify({ fencing: 'none', services }));
  return planNodes(renderVrrpPair({ before, lines }), { agents: 'standard', companion }).plan;
}

const disk = (directory: string) => ({ device: 'tmpfs', directory, type: 'tmpfs' });
const nfs = (directory: string) => ({ exports: [{ directory, clients: '192.0.2.0/24' }] });

describe.skipIf(!requireTool('crm_simulate'))('after a resource fails on the active node,', () => {
  const plan = planServices(
    {
      nfs: { follows: 'VI_1', nfs: { filesystem: disk('/srv'), ...nfs('/srv') } },
      web: { clone: true, 'needed-by': ['VI_1'], nginx: {} },
      app: { follows: 'VI_1', agent: 'systemd:app' },
    },
    'vrrp_script chk {\nscript /root/check\n}\nglobal_defs {\nvrrp_notify_fifo /run/fifo\n}\n',
    [
      'track_script {\nchk\n}\nnotify /root/notify\nno_accept\npromote_secondaries',
      'virtual_routes {\n10.0.0.0/8 via 192.0.2.254 dev eth0\n10.1.0.0/16 dev eth0 metric 5\n}',
      'virtual_rules {\nfrom 192.0.2.1 table 7\n}',
    ],
  );
  const { primitives } = getResourceLookupTables(plan);
  const oneOfEachAgent = [...new Map(primitives.map((resource) => [resource.agent, resource]))];
  // The usual run tries the worst case. Pacemaker treats 2, 3 and 4 like 5, and only retries after the other codes.
  const failures = runsEverything
    ? ['start', 'monitor'].flatMap((action) =>
        [1, 2, 3, 4, 5, 7, 8, 9].map((code) => [action, code] as const),
      )
    : [['start', notInstalled] as const];
  let running: SimulatedCluster;
  beforeAll(() => {
    running = new SimulatedCluster(plan, { ethmonitor_eth0: '1', kp_check_chk: '0' });
  });

  /** Fails an operation on lb1, and returns the node that holds the VIP when Pacemaker has reacted. */
  function findVipAfter({ id, operations }: Primitive, action: string, code: number): string | undefined {
    const interval = operations.find(({ name }) => name === 'monitor')?.options['interval'] ?? '';
    const intervalMs = action === 'monitor' ? Number.parseInt(interval, 10) * 1000 : 0;
    const failure = ['--op-inject', `${id}_${action}_${intervalMs}@lb1=${code}`];
    return running
      .copy()
      .runTransition(...failure)
      .started.get('vip-192.0.2.1');
  }

  it.each(oneOfEachAgent)('a node still holds the VIP if the agent is %s', (_, resource) => {
    expect(failures.filter(([action, code]) => !findVipAfter(resource, action, code))).toEqual([]);
  });

  it('exit code 6 stops the VIP everywhere, except at the start of IPaddr2', () => {
    const holders = ['nginx', 'Filesystem', 'exportfs', 'IPaddr2'].map((agent) =>
      findVipAfter(findResource(plan, agent), 'start', notConfigured),
    );
    expect(holders).toEqual([undefined, undefined, undefined, 'lb2']);
  });

  it('the VIP is safe because the plan wraps every agent that exits with 6 for a local cause', () => {
    const bare = Object.keys(localCausesByAgent).map((name) => `ocf:heartbeat:${name}`);
    expect(primitives.filter(({ agent }) => bare.includes(agent))).toEqual([]);
    expect(primitives.map(({ agent }) => unwrapAgent(agent))).toEqual(expect.arrayContaining(bare));
  });
});

/**
 * The messages before each exit with 6, for all other agents of the distribution that a plan can use. They were read in
 * resource-agents 4.10 to 4.18. A message that is missing here needs a review: can one node alone cause it?
 */
const reviewedMessages: Readonly<Record<string, readonly RegExp[]>> = {
  // The two messages about the interface come only from the start, whose failure the plan ignores.
  'heartbeat/IPaddr2': [
    /No nic found/,
    /ip parameter|LVS and|lvs_|clone|Interface label|arp_|preferred_lft|clusterip_hash|IF_MAC/,
  ],
  '../lib/heartbeat/findif.sh': [/Invalid interface name/, /not valid|'nic' parameter|netmask|broadcast/],
  'heartbeat/Route': [/clone parameters|"destination|either/],
  // Only validate-all, which Pacemaker does not call, rejects a missing interface.
  'heartbeat/ethmonitor': [/does not exist/, /is mandatory|virtual interface|Invalid OCF_RESKEY_/],
  'heartbeat/nfsserver': [/clone mode|Invalid nfs_smnotify_retry_time|Invalid nfs_notify_cmd/],
  'heartbeat/nfsnotify': [],
  'heartbeat/ldirectord': [],
  'pacemaker/ping': [/host_list/],
};

describe.skipIf(!requireTool('ocf-tester'))('the source code of the agent', () => {
  const findSource = (name: string) =>
    [ocfRoot, '/usr/lib/ocf'].map((root) => join(root, 'resource.d', name)).find(existsSync);

  it.for(Object.entries(reviewedMessages))(
    '%s exits with 6 (not configured) only for reviewed causes',
    ([name, causes], { skip }) => {
      const lines = readFileSync(findSource(name) ?? skip('the agent is not installed'), 'utf8').split('\n');
      const exits = lines.flatMap((line, at) =>
        line.includes('$OCF_ERR_CONFIGURED') ? `${lines[at - 1]}${line}` : [],
      );
      expect(exits.filter((text) => !causes.some((cause) => cause.test(text)))).toEqual([]);
      expect(exits.length > 0).toBe(causes.length > 0);
    },
  );
});

describe.skipIf(!canUseNetworkNamespaces || !requireTool('ocf-tester'))('a start or monitor failure', () => {
  function writeProgram(host: RoutingHost, name: string, body: string): string {
    const path = join(host.folder, name);
    writeFileSync(path, `#!/bin/sh\n${body}\n`);
    chmodSync(path, 0o755);
    return path;
  }

  /** Returns a command prefix that mounts these directories, in a mount namespace of its own. */
  const withMounts = (...directories: readonly string[]) => {
    const mounts = directories.map((path) => `mkdir -p ${path} && mount -t tmpfs tmpfs ${path} && `);
    return ['unshare', '--mount', 'sh', '-c', `${mounts.join('')}exec "$@"`, 'sh'];
  };

  /** Returns the exit codes of the distribution's agent, and of the resource as the plan has it. */
  const compareAgents = (host: RoutingHost, resource: Primitive, action: string, prefix?: string[]) =>
    [unwrapAgent(resource.agent), resource.agent].map(
      (agent) => runDistributionAgent(host, { ...resource, agent }, action, prefix).status,
    );

  /** Runs the checks of check.sh. */
  function runChecks(host: RoutingHost, plan: Plan, prefix: readonly string[] = []) {
    const prefixed = Object.assign(Object.create(host), {
      run: (argv: string[], variables = {}) => host.run([...prefix, ...argv], variables),
    }) as RoutingHost;
    return callScriptOnHost(prefixed, plan, 'check_causes_of_fatal_starts', ocfRoot, 'check.sh');
  }

  it('affects only its node if nginx lacks its configuration, and check.sh reports it', async () => {
    const host = await createTestHost();
    const nginx = {
      program: writeProgram(host, 'nginx', ':'),
      configuration: join(host.folder, 'nginx.conf'),
    };
    const plan = planServices({ web: { follows: 'VI_1', nginx } });
    expect(compareAgents(host, findResource(plan, 'nginx'), 'start')).toEqual([notConfigured, notInstalled]);
    expect(compareAgents(host, findResource(plan, 'nginx'), 'stop')).toEqual([success, success]);
    expect(runChecks(host, plan)).toMatch(/nginx\.conf does not exist.* web cannot start on that node/);
    writeFileSync(nginx.configuration, '');
    expect(runChecks(host, plan)).toBe('problems: 0\n');
  });

  it('affects only its node if the monitor of nginx lacks wget and curl', async () => {
    const host = await createTestHost();
    const [configuration, pidFile] = [join(host.folder, 'nginx.conf'), join(host.folder, 'nginx.pid')];
    writeFileSync(configuration, `pid ${pidFile}\n`);
    writeFileSync(pidFile, `${process.pid}\n`);
    const nginx = {
      program: writeProgram(host, 'nginx', ':'),
      configuration,
      status: 'http://127.0.0.1/status',
    };
    const resource = findResource(planServices({ web: { follows: 'VI_1', nginx } }), 'nginx');
    const hide =
      'for name in wget curl; do for file in $(which -a $name); do mount --bind /dev/null $file; done; done';
    const prefix = ['unshare', '--mount', 'sh', '-c', `${hide}; OCF_CHECK_LEVEL=10 exec "$@"`, 'sh'];
    expect(compareAgents(host, resource, 'monitor', prefix)).toEqual([notConfigured, notInstalled]);
  });

  it('affects only its node if something is mounted below a file system, and check.sh reports it', async () => {
    const host = await createTestHost();
    const directory = join(host.folder, 'data');
    mkdirSync(directory);
    const plan = planServices({ data: { follows: 'VI_1', filesystem: disk(directory) } });
    const startWith = (...mounts: string[]) =>
      compareAgents(host, findResource(plan, 'Filesystem'), 'start', withMounts(...mounts));
    expect(startWith()).toEqual([success, success]);
    expect(startWith(`${directory}/below`)).toEqual([notConfigured, notInstalled]);
    // An update starts the resource where the disk is already mounted.
    expect(startWith(directory, `${directory}/below`)).toEqual([notConfigured, success]);
    expect(runChecks(host, plan, withMounts(`${directory}/below`))).toContain(
      `${directory}/below is mounted below`,
    );
  });

  it('affects only its node if an exported directory is missing, and check.sh reports it', async () => {
    const host = await createTestHost();
    writeProgram(host, 'exportfs', ':');
    const prefix = ['env', `PATH=${host.folder}:${process.env['PATH']}`];
    const plan = planServices({ nfs: { follows: 'VI_1', nfs: nfs(join(host.folder, 'share')) } });
    const resource = findResource(plan, 'exportfs');
    expect(compareAgents(host, resource, 'start', prefix)).toEqual([notConfigured, notInstalled]);
    expect(compareAgents(host, resource, 'stop', prefix)).toEqual([success, success]);
    expect(runChecks(host, plan)).toMatch(/share does not exist/);
  });

  it.each([
    [8, ''],
    [0, 'stop nfs-server.service\n'],
  ])('of an NFS server with %i threads is left to its own monitor', async (threads, call) => {
    const host = await createTestHost();
    const calls = join(host.folder, 'calls');
    writeFileSync(calls, '');
    writeProgram(host, 'exportfs', `echo '${host.folder} 192.0.2.0/24'`);
    writeProgram(host, 'logger', ':');
    writeProgram(host, 'systemctl', `if [ "$1" = stop ]; then echo "$*" >>${calls}; fi`);
    const setThreads = `echo ${threads} >/proc/fs/nfsd/threads && exec "$@"`;
    const path = `PATH=${host.folder}:${process.env['PATH']}`;
    const prefix = [...withMounts('/proc/fs', '/proc/fs/nfsd'), 'sh', '-c', setThreads, 'sh', 'env', path];
    const plan = planServices({ nfs: { follows: 'VI_1', nfs: nfs(host.folder) } });
    const resource = findResource(plan, 'exportfs');
    expect(compareAgents(host, resource, 'start', prefix)).toEqual([success, success]);
    expect(compareAgents(host, resource, 'monitor', prefix)).toEqual([success, success]);
    expect(readFileSync(calls, 'utf8')).toBe(call);
  });
});

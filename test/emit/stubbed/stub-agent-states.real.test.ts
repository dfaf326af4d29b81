import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type AgentName, ownAgents } from '../../../templates/agents/index.ts';
import { AgentSandbox, getAgentPath } from '../../agents/agent-sandbox.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const vip = 'ip=192.0.2.10 cidr_netmask=24 nic=eth0 arp_count=1';
const check = 'name=kp_$id';

/** The parameters with which each agent starts. An agent without any keeps no file, or needs a database server. */
const parametersOfAgents: Readonly<Record<AgentName, string>> = {
  vip,
  address: vip,
  addresses: 'addresses=192.0.2.11/24%eth0 arp_count=1',
  fifo: 'path=$HA_RSCTMP/../$id',
  neighbours: 'interface=eth0 attribute=kp_cut_off_eth0',
  notify: 'name=VI_1',
  'preempt-delay': check,
  'promote-secondaries': 'interfaces=eth0',
  'ip-route': 'destination=10.9.0.0/16 device=eth0',
  'replica-guard': 'resource=db',
  'retry-IPaddr2': 'ip=192.0.2.12',
  'retry-Route': 'destination=10.8.0.0/16',
  rule: '"rule=from 10.9.0.0/16 table 9"',
  track: `${check} interface=eth0`,
  'track-script': `${check} command=/bin/true`,
  'track-file': `${check} file=/dev/null`,
  'track-process': `${check} process=sh`,
  exportfs: '',
  Filesystem: '',
  nginx: '',
  'no-accept': '',
  vmac: '',
  pgsqlms: '',
  redis: '',
};
const agents = (Object.keys(ownAgents) as AgentName[]).filter((agent) => parametersOfAgents[agent] !== '');

const listFiles = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(folder, name)).isFile())
    .sort();

/** Starts one resource of each agent, with the ID PREFIX-AGENT. The processes end with their namespace. */
function startAgents(sandbox: AgentSandbox, prefix: string): void {
  const starts = agents.map(
    (agent) => `(id=${prefix}-${agent}; export OCF_RESOURCE_INSTANCE=$id
      for word in ${parametersOfAgents[agent]}; do export "OCF_RESKEY_$word"; done
      sh ${getAgentPath(agent)} start; ${agent.startsWith('track') ? `sh ${getAgentPath(agent)} adopt` : ''})`,
  );
  const code = `ip link add eth0 up type veth peer name far0; ip link set far0 up\n${starts.join('\n')}`;
  const { folder } = sandbox;
  const env = {
    PATH: `${folder}/bin:${process.env['PATH']}`,
    HA_RSCTMP: join(folder, 'states'),
    OCF_ROOT: folder,
    KP_RECORD_DIR: folder,
    OCF_RESKEY_CRM_meta_on_node: 'lb1',
  };
  const words = ['--net', '--pid', '--fork', '--mount-proc', 'sh', '-ec', code];
  const { status, stderr } = spawnSync('unshare', words, { env, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
}

describe.runIf(requireRoot('namespaces') && requireTool('ip'))('the state of all agents', () => {
  let sandbox: AgentSandbox;
  let foreignFiles: string[];
  beforeAll(() => {
    sandbox = new AgentSandbox('vip', {});
    for (const name of ['logger', 'crm_attribute', 'python3', 'sync'])
      sandbox.writeExecutable(`bin/${name}`, '#!/bin/sh\n');
    sandbox.writeExecutable('bin/cibadmin', `#!/bin/sh\necho '<expression attribute="kp_incomplete_a"/>'\n`);
    startAgents(sandbox, 'not-our');
    foreignFiles = listFiles(join(sandbox.folder, 'states'));
    startAgents(sandbox, 'our');
  });
  afterAll(() => sandbox.close());

  function createWorld() {
    const world = new ReactingWorld(planNodes(renderVrrpPair()).plan);
    onTestFinished(() => world.remove());
    const folder = join(world.folder, 'agent-states');
    mkdirSync(folder, { recursive: true });
    cpSync(join(sandbox.folder, 'states'), folder, { recursive: true });
    return { world, folder };
  }

  const addToPlan = (prefix: string) => `for agent in ${agents.join(' ')}; do
    id=${prefix}-$agent; planned_ids+=("$id"); plan["agent $id"]=ocf:kp2pcm:$agent parameter_of["$id name"]=kp_$id; done`;
  const prelude = `this_node=lb1; set_reachable_nodes lb1; wait_until_idle() { :; }; ${addToPlan('our')}`;

  it('is deleted and probed again before a cutover, except for that of other resources', () => {
    const { world, folder } = createWorld();
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `${prelude}; run() { echo "$*"; }; keepalived_nodes=lb1; end_standby_of_earlier_migration() { :; }; forget_earlier_migration`,
    );
    expect(listFiles(folder)).toEqual(foreignFiles);
    expect(output.match(/(?<=--refresh --resource our-).*/g)?.sort()).toEqual([...agents].sort());
  });

  it('is deleted by an update only for the resources that it adds', () => {
    const { world, folder } = createWorld();
    world.writeFile('live.xml', agents.map((agent) => `<primitive id="not-our-${agent}"/>`).join('\n'));
    const code = `${prelude}; ${addToPlan('not-our')}; scratch=$STUB_WORLD
      read_cluster_status() { :; }; copy_plan_scripts_to_nodes() { exit; }; update_cluster_to_new_plan`;
    const { output } = world.callScriptFunctions('migrate.sh', code);
    expect(listFiles(folder), output).toEqual(foreignFiles);
  });

  it('is gone after a rollback that stops the cluster, even if the plan no longer has their resources', () => {
    const { world, folder } = createWorld();
    for (const script of ['migrate.sh', 'rollback.sh'] as const)
      expect(world.runScript(script, ['--yes'])).toMatchObject({ status: 0 });
    expect(readdirSync(folder)).toEqual([]);
  });
});

it('a rollback that keeps the cluster deletes the VRRP state of its own plan, and not that of another', () => {
  const world = new ReactingWorld(planNodes(renderVrrpPair({ lines: 'notify /bin/true' })).plan);
  onTestFinished(() => world.remove());
  expect(world.runScript('migrate.sh', ['--yes'])).toMatchObject({ status: 0 });
  // VI_3 is from another version of this plan.
  world.writeFile('work/planned.xml', '<primitive id="notify-VI_3"/>\n');
  for (const name of ['VI_1', 'VI_2', 'VI_3'])
    world.writeFile(`states/kp2pcm-notify/notify-${name}/running`, '');
  const folder = join(world.folder, 'states');
  expect(world.runScript('rollback.sh', ['--yes', '--keep-cluster'], { HA_RSCTMP: folder })).toMatchObject({
    status: 0,
  });
  expect(listFiles(folder)).toEqual(['kp2pcm-notify/notify-VI_2/running']);
});

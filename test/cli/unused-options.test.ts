import { expect, test } from 'vitest';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

async function checkPair(options: readonly string[], instance: Parameters<typeof renderVrrpPair>[0] = {}) {
  const { lb1, lb2 } = renderVrrpPair(instance);
  write({ 'lb1.conf': lb1, 'lb2.conf': lb2, 'empty.conf': '' });
  return await kp2pcm(['check', 'lb1.conf', 'lb2.conf', ...options]);
}

test.each([
  ['w1', "--bystander names 'w1', but no file is given for that node"],
  ['lb2', "--bystander names 'lb2', but its file has a vrrp_instance"],
])('--bystander %s is accepted with a warning that it has no effect', async (name, message) => {
  const { exitCode, stderr } = await checkPair(['--bystander', name]);
  expect(stderr).toContain(`warning[KP580]: ${message}`);
  expect(exitCode).toBe(0);
});

test('an empty file makes a bystander a node of the cluster, as the warning advises', async () => {
  expect((await checkPair(['--bystander', 'w1', 'w1=empty.conf'])).stderr).not.toContain('KP580');
  const { stdout } = await kp2pcm([
    '--emit',
    'plan',
    '--bystander',
    'w1',
    'lb1.conf',
    'lb2.conf',
    'w1=empty.conf',
  ]);
  expect(JSON.parse(stdout).nodes).toHaveLength(3);
});

const trackCommand = (command: string) => ({
  before: `vrrp_script c {\nscript "${command}"\n}\n`,
  lines: 'track_script {\nc\n}',
});
const virtualServer =
  'virtual_server 192.0.2.1 80 {\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\n}\n}\n';
const notifyLines = ['master', 'backup', 'fault', 'stop'].map(
  (state) => `notify_${state} "/usr/bin/systemctl ${state === 'master' ? 'start' : 'stop'} nginx"`,
);

test.each([
  [
    '--manage-services',
    'a track script that checks a service',
    trackCommand('/usr/bin/systemctl is-active haproxy'),
  ],
  ['--manage-services', 'notify scripts that start and stop a service', { lines: notifyLines }],
  ['--lvs ldirectord', 'a virtual server', { before: virtualServer }],
  ['--vmac macvlan', 'use_vmac', { lines: 'use_vmac' }],
])('a note says that %s has no effect, unless the configuration has %s', async (option, _, instance) => {
  expect((await checkPair(option.split(' '))).stderr).toContain(`note[KP581]: ${option} has no effect`);
  const { exitCode, stderr } = await checkPair(option.split(' '), instance);
  expect([exitCode, stderr.includes('KP581')]).toEqual([0, false]);
});

test('--keepalived 2.2 overrides the release that an output directory has recorded', async () => {
  write({ 'lb1.conf': renderVrrpInstance() });
  await kp2pcm(['--keepalived', '2.3', '-o', 'out', 'lb1.conf']);
  expect((await kp2pcm(['--check', '--keepalived', '2.2', '-o', 'out'])).exitCode).toBe(1);
  expect((await kp2pcm(['--keepalived', '2.2', '-o', 'out', 'lb1.conf'])).exitCode).toBe(0);
  expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(0);
  expect((await kp2pcm(['page', '--keepalived', '2.2', 'lb1.conf'])).stdout).toContain('"options":{}');
});

test.each([
  ['check-script', '/opt/check'],
  ['gateway', '/usr/bin/ping -c 1 192.0.2.254'],
])(
  'the note about --manage-services appears for the check %s, which it does not replace',
  async (name, command) => {
    const before = `vrrp_script ${name} {\nscript "${command}"\n}\n`;
    const { stderr } = await checkPair(['--manage-services'], {
      before,
      lines: `track_script {\n${name}\n}`,
    });
    expect(stderr).toContain('note[KP581]: --manage-services has no effect');
  },
);

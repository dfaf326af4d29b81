import { expect, it, onTestFinished } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { buildNodeFiles } from '../../obstacles/judged-nodes.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { PlainWorld } from './plain-world.ts';

const { write, kp2pcm } = useTemporaryDirectory();

it('the plain migrate.sh passes the accepted places to the search', async () => {
  const controls = [{ kind: 'job', file: '/etc/crontab', line: 7 }];
  write(buildNodeFiles({ facts: [{ controls }, { controls }] }));
  write({ 'kp2pcm.yaml': 'accepted: [{ message: KP730, reason: unused }]\n' });
  const { stdout } = await kp2pcm(['--plain', 'lb1', 'lb2']);
  expect(stdout).toMatch(/node_describe_keepalived_controls keepalived.service .*\/etc\/crontab:7/);
});

it('the plain migrate.sh passes a job or an unread script that stops Keepalived only after "accept"', () => {
  const world = PlainWorld.create(renderVrrpPair({ lines: ['notify_fault /opt/leave'] }));
  onTestFinished(() => world.remove());
  world.writeFile('nodes/lb2/opt/leave', '#!/bin/sh\npkill keepalived\n');
  world.editScript('migrate.sh', /^node_find_keepalived_controls\(\).*/m, '$&\necho job - crontab:7');
  const { status, output } = world.run('migrate.sh');
  expect(output).toMatch(/lb2: crontab:7 stops.*\n +vrrp_script .*:2 stops.*Stopped: a failover/s);
  expect([status, world.listChanges()]).toEqual([1, []]);
  expect(world.runScript('migrate.sh', [], { TYPED: 'accept\nsecret\nno' }).output).toContain('was not yes');
});

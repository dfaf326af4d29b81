import { expect, it, onTestFinished } from 'vitest';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { PlainWorld } from './plain-world.ts';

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

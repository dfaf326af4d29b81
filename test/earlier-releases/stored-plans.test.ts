// The cases here are those that the stored files of stored-files.test.ts lack.
import { expect, it } from 'vitest';
import { upgradeStoredArguments } from '../../src/earlier-releases/stored-arguments.ts';
import { upgradeStoredPlan } from '../../src/earlier-releases/stored-plans.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { readStoredFile, type StoredSite, storedSites } from './stored/archive.ts';

it.each(Object.keys(storedSites) as StoredSite[])('a plan of %s needs only one upgrade', (site) => {
  const plan = upgradeStoredPlan(JSON.parse(readStoredFile(site, 'out/plan.json')));
  expect(upgradeStoredPlan(plan)).toEqual(plan);
});

it("a plan gets today's names of its agents and units, and loses its offer for a ping check", () => {
  const stored = JSON.parse(readStoredFile('0.9.1', 'out/plan.json'));
  const agents = ['ocf:kp2pcm:IPaddr2', 'ocf:kp2pcm:route', 'systemd:app.service', 'systemd:app.socket'];
  const { resources, offers } = upgradeStoredPlan({
    ...stored,
    resources: agents.map((agent) => ({ kind: 'primitive', agent })),
    offers: [
      { check: 'gate', agent: 'ocf:pacemaker:ping', host: '192.0.2.1' },
      { check: 'web', agent: 'systemd:nginx' },
    ],
  });
  expect(resources).toMatchObject(
    ['ocf:kp2pcm:vip', 'ocf:kp2pcm:ip-route', 'systemd:app', 'systemd:app.socket'].map((agent) => ({
      agent,
    })),
  );
  expect(offers).toMatchObject([{ check: 'web' }]);
});

it('a plan of this release stays as it is', () => {
  const plan = getFixturePlan('start/haproxy-pair');
  expect(JSON.stringify(upgradeStoredPlan(plan))).toBe(JSON.stringify(plan));
});

it.each([
  ['--addresses=list a', '--agents=fast a'],
  ['--addresses=migrating a', '--agents=fast a'],
  ['--addresses=single a', 'a'],
  ['--agents=fast --addresses=list a', '--agents=fast a'],
  ['-- --addresses=list', '-- --addresses=list'],
])('the recorded arguments %s become %s', (stored, today) => {
  expect(upgradeStoredArguments(stored.split(' ')).join(' ')).toBe(today);
});

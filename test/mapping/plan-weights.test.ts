import { describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  buildPlan,
  formatConstraints,
  getOutcomeByPath,
  getPrimitiveById,
  planTwoNodes,
} from './plan-queries.ts';

describe('tracking:', () => {
  it.each([
    ['weight -60', 'VI_1 -60 if kp_check_chk eq 1'],
    ['weight 20', 'VI_1 20 if kp_check_chk eq 0'],
    ['weight 0', 'VI_1 -INFINITY if kp_check_chk eq 1'],
    ['weight -60 reverse', 'VI_1 60 if kp_check_chk eq 1'],
    ['weight 20 reverse', 'VI_1 -20 if kp_check_chk eq 0'],
    ['weight 0 reverse', 'VI_1 -INFINITY if kp_check_chk eq 0'],
  ])('a script with %s gives a track resource and the location rule "%s"', (weight, expected) => {
    const before = `vrrp_script chk {\nscript "/bin/chk -x 'a b'"\ninterval 2\ntimeout 3\nrise 2\nfall 3\nuser nobody\n${weight}\n}\n`;
    const plan = planTwoNodes({ before, lines: 'track_script {\nchk\n}' });
    expect(formatConstraints(plan.constraints)).toContain(expected);
    expect(getPrimitiveById(plan, 'check-chk')).toMatchObject({
      agent: 'ocf:kp2pcm:track-script',
      attributes: {
        command: "/bin/chk -x 'a b'",
        name: 'kp_check_chk',
        rise: '2',
        fall: '3',
        timeout: '3',
        user: 'nobody',
      },
      operations: [{ name: 'monitor', options: { interval: '2s', timeout: '20s' } }],
      meta: { 'failure-timeout': '60s' },
    });
    expect(plan.files.map(({ path }) => path.split('/').at(-1))).toEqual(['track-script']);
  });

  it.each([
    ['eth1', 'VI_1 -INFINITY if kp_interface_eth1 eq 1'],
    ['eth1 weight -10', 'VI_1 -10 if kp_interface_eth1 eq 1'],
    ['eth1 weight 10', 'VI_1 10 if kp_interface_eth1 eq 0'],
  ])('track_interface "%s" in the fast profile gives the location rule "%s"', (entry, expected) => {
    const plan = planTwoNodes({ lines: `track_interface {\n${entry}\n}` }, { agents: 'fast' });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining([expected, 'VI_1 -INFINITY if kp_interface_eth0 eq 1']),
    );
  });

  it('a script that only one node tracks runs and changes the score only there', () => {
    const before = 'vrrp_script chk {\nscript /bin/chk\nweight -5\n}\n';
    const plan = buildPlan({
      lb1: renderVrrpInstance({ priority: 150, before, lines: 'track_script {\nchk\n}' }),
      lb2: renderVrrpInstance({ priority: 100 }),
    });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining(['VI_1 -5 if kp_check_chk eq 1 on lb1', 'check-chk-clone avoids lb2']),
    );
  });

  it('a script whose command differs between nodes gives one resource per node, with a shared attribute', () => {
    const buildScriptBlock = (path: string) => `vrrp_script chk {\nscript ${path}\nweight -5\n}\n`;
    const tracked = 'track_script {\nchk\n}';
    const plan = buildPlan({
      lb1: renderVrrpInstance({ priority: 150, before: buildScriptBlock('/bin/a'), lines: tracked }),
      lb2: renderVrrpInstance({ priority: 100, before: buildScriptBlock('/bin/b'), lines: tracked }),
    });
    expect(getPrimitiveById(plan, 'check-chk').attributes).toMatchObject({
      command: '/bin/a',
      name: 'kp_check_chk',
    });
    expect(getPrimitiveById(plan, 'check-chk-lb2').attributes).toMatchObject({
      command: '/bin/b',
      name: 'kp_check_chk',
    });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining([
        'check-chk-clone avoids lb2',
        'check-chk-lb2-clone avoids lb1',
        'VI_1 -5 if kp_check_chk eq 1',
      ]),
    );
  });

  it('a weighted script of the address owner is ignored', () => {
    const before = 'vrrp_script chk {\nscript /bin/chk\nweight -5\n}\n';
    const plan = buildPlan({
      lb1: renderVrrpInstance({ priority: 255, before, lines: 'track_script {\nchk\n}' }),
      lb2: renderVrrpInstance({ priority: 100 }),
    });
    expect(formatConstraints(plan.constraints).join()).not.toContain('kp_check_chk');
    expect(getOutcomeByPath(plan, 'vrrp_instance VI_1/track_script/chk').fate).toBe('ignored');
  });

  it('dont_track_primary creates no location rule for the interface of the instance', () => {
    expect(formatConstraints(planTwoNodes({ lines: 'dont_track_primary' }).constraints).join()).not.toContain(
      'kp_interface',
    );
  });
});

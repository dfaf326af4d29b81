import { describe, expect, it } from 'vitest';
import { renderMigrationReport } from '../../src/emit/report.ts';
import type { TranslateOptions } from '../../src/translation.ts';
import { companionOf } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

const haproxy = 'vrrp_script hap {\nscript "pidof haproxy"\n}\n';
const configuration = (track: string, more = '', definitions = haproxy) =>
  definitions + vrrpInstance({ lines: [`track_script {\n${track}\n}`, more] });

describe('the report offers --manage-services for a check', () => {
  const both = (text: string) => ({ lb1: text, lb2: text });
  const twins = 'notify_master "systemctl start haproxy"\nnotify_backup "systemctl stop haproxy"';
  const ping = 'vrrp_script gate {\nscript "ping -c1 192.0.2.1"\n}\n';
  const memcached = {
    companion: companionOf('services:\n  memcached:\n    agent: "systemd:memcached"\n    clone: true\n'),
  };
  const own = {
    companion: companionOf('services:\n  web:\n    agent: "systemd:haproxy"\n    clone: true\n'),
  };

  it.each<[string, ReturnType<typeof both>, TranslateOptions, string[]]>([
    ['that it replaces', both(configuration('hap')), {}, ['systemd:haproxy would replace check-hap']],
    [
      'of a host',
      both(configuration('gate', '', ping)),
      {},
      ['ocf:pacemaker:ping of 192.0.2.1 would replace check-gate'],
    ],
    [
      'next to another service',
      both(configuration('hap')),
      memcached,
      ['systemd:haproxy would replace check-hap'],
    ],
    ['but not with reverse', both(configuration('hap weight 5 reverse')), {}, []],
    [
      'but not with a weight for each node',
      { lb1: configuration('hap weight 5'), lb2: configuration('hap weight 9') },
      {},
      [],
    ],
    [
      'that asks for what notify scripts run',
      both(configuration('hap', twins)),
      {},
      ['systemd:haproxy would replace check-hap'],
    ],
    ['but not of what kp2pcm.yaml runs', both(configuration('hap')), own, []],
  ])('%s', (_, texts, options, offers) => {
    const { text } = renderMigrationReport(planNodes(texts, options).plan);
    expect([...text.matchAll(/^ {2}- (.* would replace check-.*)$/gm)].map(([, line]) => line)).toEqual(
      offers,
    );

    const managed = planNodes(texts, { ...options, manageServices: true }).plan;
    const checks = managed.resources.filter(({ id }) => /^check-(?:hap|gate)$/.test(id));
    const stays = checks.some((check) => check.kind === 'primitive' && check.agent === 'ocf:kp2pcm:track');
    expect(stays).toBe(offers.length === 0);
    expect(renderMigrationReport(managed).text).not.toContain('would replace check-');
  });
});

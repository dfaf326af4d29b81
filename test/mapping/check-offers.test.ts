import { describe, expect, it } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const haproxy = 'vrrp_script hap {\nscript "pidof haproxy"\n}\n';
const buildConfigTrackingScript = (track: string, more = '', definitions = haproxy) =>
  definitions + renderVrrpInstance({ lines: [`track_script {\n${track}\n}`, more] });

describe('the report and --manage-services agree on whether there is a resource for', () => {
  const useOnBothNodes = (text: string) => ({ lb1: text, lb2: text });
  const startAndStopScripts =
    'notify_master "systemctl start haproxy"\nnotify_backup "systemctl stop haproxy"';
  const ping = 'vrrp_script gate {\nscript "ping -c1 192.0.2.1"\n}\n';
  const memcached = {
    companion: parseCompanion('services:\n  memcached:\n    agent: "systemd:memcached"\n    clone: true\n'),
  };
  const haproxyServiceOptions = {
    companion: parseCompanion('services:\n  web:\n    agent: "systemd:haproxy"\n    clone: true\n'),
  };

  it.each<[string, ReturnType<typeof useOnBothNodes>, TranslateOptions, string[]]>([
    [
      'a pidof check (yes)',
      useOnBothNodes(buildConfigTrackingScript('hap')),
      {},
      ['systemd:haproxy, found in check-hap'],
    ],
    ['a ping check (no)', useOnBothNodes(buildConfigTrackingScript('gate', '', ping)), {}, []],
    [
      'a check if kp2pcm.yaml has an unrelated service (yes)',
      useOnBothNodes(buildConfigTrackingScript('hap')),
      memcached,
      ['systemd:haproxy, found in check-hap'],
    ],
    ['a check with reverse (no)', useOnBothNodes(buildConfigTrackingScript('hap weight 5 reverse')), {}, []],
    [
      'a check whose weight differs between nodes (yes)',
      { lb1: buildConfigTrackingScript('hap weight 5'), lb2: buildConfigTrackingScript('hap weight 9') },
      {},
      ['systemd:haproxy, found in check-hap'],
    ],
    [
      'a check of a service that notify scripts start and stop (yes)',
      useOnBothNodes(buildConfigTrackingScript('hap', startAndStopScripts)),
      {},
      ['systemd:haproxy, found in check-hap'],
    ],
    [
      'a check of a service that kp2pcm.yaml already has (no)',
      useOnBothNodes(buildConfigTrackingScript('hap')),
      haproxyServiceOptions,
      [],
    ],
  ])('%s', (_, texts, options, offers) => {
    const { text } = renderReportAndRunbook(planNodes(texts, options).plan).report;
    expect([...text.matchAll(/^ {2}- (.*, found in check-.*)$/gm)].map(([, line]) => line)).toEqual(offers);

    const managed = planNodes(texts, { ...options, manageServices: true }).plan;
    const isAdded = managed.resources.some(({ origin }) =>
      /^(?:managed-service|notified-service)$/.test(origin.rule),
    );
    expect(isAdded).toBe(offers.length > 0);
    expect(renderReportAndRunbook(managed).report.text).not.toContain(', found in check-');
  });
});

import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

export const scripts =
  'vrrp_script ha {\nscript "killall -0 haproxy"\nweight -20\n}\nvrrp_script ng {\nscript "pidof nginx"\nweight 60\n}\n';

export const formatTrackScript = (...entries: readonly string[]) =>
  `track_script {\n${entries.join('\n')}\n}`;

/**
 * Returns a keepalived.conf with two VRRP instances that have the given priorities. Both instances track the scripts
 * that check haproxy and nginx.
 */
export const buildTwoInstanceConfiguration = ([first, second]: readonly [number, number], more = '') =>
  scripts +
  renderVrrpInstance({ id: 1, priority: first, lines: [formatTrackScript('ha', 'ng'), more] }) +
  renderVrrpInstance({ id: 2, priority: second, lines: formatTrackScript('ha weight 0', 'ng') });

export const buildTwoNodeInput = (buildConfiguration: (priorities: readonly [number, number]) => string) => ({
  nodes: ['lb1', 'lb2'].map((name) => ({ name, path: `${name}.conf`, named: true })),
  options: {},
  files: createMemoryTree({
    'lb1.conf': buildConfiguration([150, 100]),
    'lb2.conf': buildConfiguration([100, 150]),
  }),
});

/** Returns the `services` section that `kp2pcm init` suggests, with the comment signs removed. */
export function readSuggestedServices(input: ReturnType<typeof buildTwoNodeInput>): string {
  const text = initCompanion(input).text ?? '';
  return text.slice(text.indexOf('# services:')).replace(/^# /gm, '');
}

export function translateWithServices(input: ReturnType<typeof buildTwoNodeInput>, services: string) {
  const translation = translate({ ...input, options: { companion: parseCompanion(services) } });
  if (!translation.plan) throw new Error(JSON.stringify(translation.diagnostics));
  return { ...translation, plan: translation.plan };
}

import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { toVerificationSubject } from './play.ts';

const check = {
  before: 'vrrp_script web {\nscript /opt/check\nweight -60\n}\n',
  lines: 'track_script {\nweb\n}',
};

/** Returns the configurations of lb1, lb2 and so on. lb1 holds the VIP unless its check fails. */
export function renderNodes(count: number): Record<string, string> {
  return Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `lb${index + 1}`,
      renderVrrpInstance({ ...check, priority: 150 - 10 * index }),
    ]),
  );
}

/** A pair in which lb1 holds one VIP and lb2 holds two. */
export const activeActivePair = Object.fromEntries(
  [150, 100].map((priority, index) => [
    `lb${index + 1}`,
    renderVrrpInstance({ priority }) +
      renderVrrpInstance({ id: 2, priority: 250 - priority, addresses: ['192.0.2.2/24', '192.0.2.3/24'] }),
  ]),
);

/** Returns options with one fencing device for each node. `delayed` names a node whose device gets a delay. */
export function withFencingDevices(count: number, delayed?: string): TranslateOptions {
  const devices = Object.keys(renderNodes(count)).map(
    (node) =>
      `    ipmi-${node}: { kind: ipmi, nodes: ${node}, parameters: { ip: 192.0.2.99 }${node === delayed ? ', delay: 1min' : ''} }\n`,
  );
  return { companion: parseCompanion(`fencing:\n  devices:\n${devices.join('')}`) };
}

export const withQuorumDevice: TranslateOptions = { quorumDevice: 'qnetd' };
export const withWatchdog: TranslateOptions = { quorumDevice: 'qnetd', fencing: 'watchdog' };

export function translateCluster(
  texts: Record<string, string>,
  options: TranslateOptions = {},
): VerificationSubject {
  const translation = translateNodes(texts, { agents: 'standard', ...options });
  const subject = toVerificationSubject(translation);
  if (!subject) throw new Error(translation.diagnostics.map(({ summary }) => summary).join('; '));
  return subject;
}

// An obstacle is something on the nodes that stands in the way of a migration, however well the configuration translates.

import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { factsFileName } from '../keepalived/node-facts.ts';
import type { ShownSource } from '../keepalived/shown-source.ts';
import type { Plan } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { warnOfChecksThatNeedPeer } from './checks-of-peer.ts';
import { obstacleFindings } from './findings.ts';
import { type NodeWithScripts, warnOfMissingScripts } from './missing-scripts.ts';
import { warnOfOutsideControls } from './outside-controls.ts';
import { warnOfOwners } from './owners.ts';
import { warnOfPreflightStops } from './preflight-stops.ts';
import { warnOfUnsupportedSystems } from './systems.ts';

export function warnOfObstacles(
  nodes: readonly NodeWithScripts[],
  sources: readonly ShownSource[],
  plan: Plan,
  { pcs }: TranslateOptions,
): Diagnostic[] {
  const configurations = nodes.flatMap(({ configuration }) => configuration ?? []);
  return [
    ...warnOfOwners(configurations, sources, plan),
    ...warnOfOutsideControls(configurations, plan),
    ...warnOfUnsupportedSystems(configurations, plan),
    ...warnOfPreflightStops(configurations, plan, pcs),
    ...warnOfMissingScripts(nodes, plan),
    ...warnOfChecksThatNeedPeer(nodes, plan),
    ...warnOfNodesWithoutFacts(configurations),
  ];
}

function warnOfNodesWithoutFacts(configurations: readonly NodeConfiguration[]): Diagnostic[] {
  // With --nodes, the user has chosen to read one directory for several nodes.
  const collected = new Set(configurations.flatMap(({ facts, file }) => (facts ? file : [])));
  const others = configurations.flatMap(({ node, file }) => (collected.has(file) ? [] : node));
  if (collected.size === 0 || others.length === 0) return [];
  return [
    report(obstacleFindings.nodeWithoutFacts, {
      summary: `there are no facts about ${joinWithAnd(others)}`,
      detail: `Unless each node has its own ${factsFileName}, Corosync gets no address from the facts. kp2pcm cannot check the system of a node without facts either.`,
      help: 'run kp2pcm collect for all nodes, and translate its directories',
    }),
  ];
}

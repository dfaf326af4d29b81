// Finds the checks that succeed only while DRBD has its peer. They fail on the node that survives the other one.

import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { type Assumptions, getProgramName } from '../keepalived/scripts/script-run.ts';
import { formatFileAndLine, type Plan } from '../plan/plan.ts';
import { obstacleFindings } from './findings.ts';
import type { NodeWithScripts } from './missing-scripts.ts';

/** What drbdadm prints on a healthy node without its peer. DRBD 8 and 9 have different words for the connection. */
const answersWithoutPeer: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ['dstate', ['UpToDate/DUnknown\n']],
  ['cstate', ['WFConnection\n', 'Connecting\n']],
]);

const stateWithPeer = /^[^|]{0,64}(?:(?:\/|peer-disk:)UpToDate|\bConnected|Established)[^|]{0,64}$/;

const namesDrbd = (words: readonly string[]): boolean =>
  words.some((word) => /drbd(?:adm|setup|-overview)?$/.test(word));

const withoutPeer: Assumptions = {
  assumeResult([words = [], ...others]) {
    const texts =
      getProgramName(words) === 'drbdadm' && others.length === 0 && answersWithoutPeer.get(words[1]);
    return texts ? { succeeds: true, texts } : undefined;
  },
  assumeStatus(words, inputs) {
    const isPlainSearch =
      /^[ef]?grep$/.test(getProgramName(words)) && !words.some((word) => /^-\w*[ve]/.test(word));
    return isPlainSearch &&
      words.some((word) => stateWithPeer.test(word)) &&
      [words, ...inputs].some(namesDrbd)
      ? false
      : undefined;
  },
};

export function warnOfChecksThatNeedPeer(nodes: readonly NodeWithScripts[], plan: Plan): Diagnostic[] {
  const replaced = new Set(plan.replacedScripts?.flatMap(({ from }) => from.map(formatFileAndLine)));
  const checks = nodes.flatMap(({ configuration, readCommandLine: read }) => {
    if (!configuration || !read) return [];
    const { instances, syncGroups, scripts } = configuration;
    // With a weight, the last node keeps the VIPs although its check fails.
    const mandatory = new Set(
      [...instances, ...syncGroups].flatMap(({ trackScripts }) =>
        trackScripts.flatMap(({ name, weight }) => (weight === 0 ? name : [])),
      ),
    );
    return scripts.filter(
      ({ name, argv, directive }) =>
        mandatory.has(name) &&
        !replaced.has(formatFileAndLine(directive.directive.span)) &&
        read(argv).commands.some(({ words }) => namesDrbd(words)) &&
        read(argv, withoutPeer).succeeds === false,
    );
  });
  return [...groupByKey(checks, ({ name }) => name).values()].map(([{ name, directive }]) =>
    report(obstacleFindings.checkNeedsPeer, {
      summary: `vrrp_script ${name} succeeds only while DRBD has its peer`,
      detail: 'When either node dies, the check fails on the other one, and the VIPs go down.',
      at: directive.directive.span,
      help: 'let the check test only the local disk: drbdadm dstate RESOURCE | grep -q ^UpToDate',
    }),
  );
}

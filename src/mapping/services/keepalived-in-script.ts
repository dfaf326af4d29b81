import { type Diagnostic, type Finding, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { ActingScript, NodeConfiguration } from '../../keepalived/node-configuration.ts';
import type { ManualStep } from '../../plan/plan.ts';
import { type Contribution, placesOf } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';

export const keepalivedInScript: Rule = {
  name: 'keepalived-in-script',
  sentence: 'a script that stops or starts Keepalived itself is run unchanged, with a warning',
  apply({ cluster }) {
    const found = cluster.configurations.flatMap((configuration) =>
      (configuration.actingScripts ?? []).flatMap((script) => {
        const said = whatItMeans(script, configuration, cluster);
        return said ? [{ ...script, said }] : [];
      }),
    );
    // The nodes usually have the same script.
    const alike = groupedBy(found, ({ said, server, what }) => said.finding.code + (server ? '' : what));
    return [...alike.values()].map(tell);
  },
};

interface Meaning {
  readonly finding: Finding;
  /** After the name of the script. */
  readonly does: string;
  readonly effect: string;
  readonly help: string;
}

function tell(
  scripts: readonly [ActingScript & { said: Meaning }, ...(ActingScript & { said: Meaning })[]],
): Contribution {
  const [{ what, from, said }] = scripts;
  const { finding, does, effect, help } = said;
  const diagnostic: Diagnostic = report(finding, {
    summary: `${what} ${does}`,
    detail: effect,
    at: from.directive.span,
    notes: scripts.flatMap((script, index) => [
      ...(index > 0 ? [{ text: 'the same here', at: script.from.directive.span }] : []),
      ...(script.at ? [{ text: 'this command does it', at: script.at }] : []),
    ]),
    help,
  });
  // Plans name places in configurations only.
  const files = [...new Set(scripts.flatMap(({ at }) => at?.file ?? []))];
  const step: ManualStep = {
    title: `Change what ${what} does`,
    instruction: `It ${does}${files.length > 0 ? ` (${files.join(', ')})` : ''}. ${effect} ${help[0]?.toUpperCase()}${help.slice(1)}.`,
    when: 'before',
    from: placesOf(scripts.map((script) => script.from)),
  };
  return { diagnostics: [diagnostic], manualSteps: [step] };
}

/** What replaces the stop, and what then differs from it: a stopped Keepalived stays away. */
function instead(change: string, { configurations }: FailoverCluster): string {
  const preempts = configurations.some(({ instances }) =>
    instances.some((instance) => instance.preempts.value),
  );
  const tried = `${change}, without a weight, and try that with Keepalived first`;
  return preempts
    ? `${tried}. The addresses then return by themselves when the check succeeds again. ${staying}`
    : tried;
}

const staying =
  'If the service does not stand that, as a database after a failover, set nopreempt with state BACKUP on all nodes';

const starting: Meaning = {
  finding: pacemakerFindings.scriptStartsKeepalived,
  does: 'starts Keepalived',
  effect: 'After the migration it would run beside Pacemaker, and both would have the addresses.',
  help: 'remove the command from the script before the cutover: the preflight of migrate.sh stops at it',
};

const asking: Meaning = {
  finding: pacemakerFindings.scriptAsksForKeepalived,
  does: 'fails on every node as soon as Keepalived is stopped',
  effect: 'It asks whether Keepalived runs. With weight 0 no node can then have the addresses.',
  help: 'remove it before the migration: without Keepalived nobody ran it, so it never moved anything',
};

function whatItMeans(
  script: ActingScript,
  configuration: NodeConfiguration,
  cluster: FailoverCluster,
): Meaning | undefined {
  const { check, server, call } = script;
  if (call?.verb === 'start') return starting;
  if (call?.verb === 'ask') return asking;
  // A stop gives up all that the node has.
  const names = configuration.instances.map(({ name }) => name);
  if (names.length === 0) return undefined;
  const change = server
    ? `track the server of each node in a vrrp_script${checkLike(server)}`
    : check === undefined
      ? 'test the same in a vrrp_script that ends with exit 1'
      : 'let the script end with exit 1 instead';
  const stop = {
    finding: pacemakerFindings.scriptStopsKeepalived,
    does: 'stops Keepalived to give up the addresses',
    effect: `With Pacemaker a stop moves nothing: this failover of ${names.length > 3 ? 'all instances' : names.join(', ')} would be gone.`,
    help: instead(change, cluster),
  };
  if (call) return check === undefined ? stop : checkMeans(script, configuration, stop);
  if (!isOwnServer(script, configuration, cluster)) return undefined;
  return {
    ...stop,
    finding: pacemakerFindings.serverMayStopKeepalived,
    does: 'may stop Keepalived to give up the addresses',
    effect: `The only server is the node’s own, and its script is not among the given files. ${stop.effect}`,
  };
}

/** A check that fails as well moves the addresses in Pacemaker too, if its weight lets it. */
function checkMeans(
  { check, call }: ActingScript,
  { instances, syncGroups }: NodeConfiguration,
  lost: Meaning,
): Meaning | undefined {
  if (!call?.fails) return lost;
  const weights = [...instances, ...syncGroups].flatMap(({ trackScripts }) =>
    trackScripts.flatMap(({ name, weight }) => (name === check ? weight : [])),
  );
  const weight = weights.find((candidate) => candidate !== 0);
  if (weight !== undefined)
    return { ...lost, effect: `With Pacemaker only its failure counts, with weight ${weight}.` };
  // A node that is stopped stays away, and so do the addresses where no node takes them back.
  if (instances.every(({ preempts }) => !preempts.value)) return undefined;
  return {
    ...lost,
    effect: 'Pacemaker moves them because the check fails, and back when it succeeds again.',
    help: `${staying[0]?.toLowerCase()}${staying.slice(1)}`,
  };
}

/** The line for a vrrp_script, where it is known. */
function checkLike({ checkers }: NonNullable<ActingScript['server']>): string {
  const [check] = checkers;
  if (check?.kind !== 'TCP_CHECK' || !check.connection.address) return ' with the same check';
  const { address, port } = check.connection;
  return `: script "/usr/bin/bash -c ': </dev/tcp/${address.text}/${port}'"`;
}

/** Each node balances to itself alone: then a notify_down is there to hand over. */
function isOwnServer(
  { server }: ActingScript,
  configuration: NodeConfiguration,
  { configurations }: FailoverCluster,
): boolean {
  const service = configuration.virtualServers.find(({ realServers }) =>
    realServers.some((realServer) => realServer === server),
  );
  if (!service || service.realServers.length > 1) return false;
  const others = configurations.filter((other) => other !== configuration);
  return others.every(({ virtualServers }) =>
    virtualServers.every(
      ({ directive, realServers }) =>
        directive.path !== service.directive.path ||
        realServers.every(({ address }) => address.value !== server?.address.value),
    ),
  );
}

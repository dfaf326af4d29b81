import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { indexVipsByAddress } from '../../cluster/cluster-nodes.ts';
import { isNodeName } from '../../cluster/node-name.ts';
import { parseIpAddress, toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import { thirdMachine } from '../../plan/advice.ts';
import { describeOriginOfClusterElement, listSourcePositions } from '../contribution.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { listNodesByPreference } from '../model/scores.ts';
import { findQuorumDeviceHost, isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';
import { quorumDeviceFindings } from './quorum-device-findings.ts';
import {
  explainWhyNodeAddressIsUnusable,
  findHostNameProblem,
  reportOverriddenSetting,
} from './transport.ts';

/**
 * The timers of corosync-qdevice. With its defaults of 10 s and 30 s, an isolated node keeps its VIPs for about 5 s
 * after the other node has started them. It notices the loss of the device within 1.6 times `timeoutMs`, and tells
 * Corosync within half of `timeoutMs`. 1250 ms is the lowest value that qnetd accepts. `syncTimeoutMs` must leave room
 * for the heuristics, and for qnetd to notice a dead node, which takes 1.2 times `timeoutMs`.
 */
export const quorumDeviceTimers = { timeoutMs: 1250, syncTimeoutMs: 4000 } as const;

const name = 'quorum-device';

export const quorumDevice: Rule = {
  name,
  sentence:
    'the host given with --quorum-device becomes a further vote, which goes to the node that holds the VIPs when the nodes lose contact',
  translateToPacemaker(context) {
    const { options, groups } = context;
    const given = findQuorumDeviceHost(options);
    if (!given) return {};
    const { value: host, at } = given;
    const heuristics = buildHeuristics(groups);
    const hasHeuristics = Object.keys(heuristics).length > 0;
    const tieBreaker = chooseTieBreaker(context, hasHeuristics);
    const winner = hasHeuristics ? 'the side that holds VIPs' : 'the side of the preferred node';
    const why = `when the nodes lose contact, ${host} gives its vote to ${winner}`;
    return {
      cluster: {
        quorumDevice: {
          host,
          algorithm: 'ffsplit',
          ...quorumDeviceTimers,
          tieBreaker,
          heuristics,
          origin: describeOriginOfClusterElement(name, 'approximate', why, [at]),
        },
      },
      manualSteps: [
        {
          title: `Prepare the quorum device ${host}`,
          instruction:
            `${host} must run pcsd and corosync-qnetd, and every node needs the package corosync-qdevice. ` +
            `“The quorum device” in RUNBOOK.md has the commands.`,
          when: 'before',
          from: listSourcePositions([at]),
        },
      ],
      diagnostics: [
        ...reportOverriddenSetting(
          '--quorum-device',
          options.quorumDevice,
          options.companion?.cluster.quorumDevice,
        ),
        ...reportUnusableHost(host, at),
        ...reportHostInsideCluster(host, at, context),
        ...reportOddNodeCount(at, context),
        ...reportPolicyThatDefeatsDevice(context),
        ...(host === thirdMachine ? [warnOfPlaceholderHost(at)] : []),
      ],
    };
  },
};

/**
 * Chooses the node that wins if the heuristics give the same result on both sides.
 * - If one node is preferred for all VIPs, a tie means that no side has a working VIP. The preferred node has then lost
 * its link or failed a check, so the next node wins.
 * - If healthy nodes share the VIPs, both sides pass, and either can serve. The same rule therefore fits.
 * - Without heuristics, every vote is a tie. The preferred node wins, because it normally holds the VIPs.
 *
 * Only the first group counts, and a cluster keeps its tie breaker while that node fits any group. Otherwise an
 * unrelated change would decide which node survives.
 */
function chooseTieBreaker({ groups, cluster, options }: RuleContext, hasHeuristics: boolean): string {
  const withVips = groups.filter(({ addresses }) => addresses.length > 0);
  // Groups without VIPs count only if the notify scripts alone move the service.
  const candidates = (withVips.length > 0 ? withVips : groups)
    .map(listNodesByPreference)
    .map(([preferred, next = preferred]) => (hasHeuristics ? next : preferred));
  const earlier = options.earlierPlan?.cluster.quorumDevice?.tieBreaker;
  return candidates.find((node) => node === earlier) ?? candidates[0] ?? cluster.nodes[0]?.name ?? '';
}

/** Corosync refuses a line of corosync.conf with more than 511 characters. The rest of the line needs about 130. */
const maxVipListLength = 360;

/** A second test takes this many characters of the line, apart from its list. */
const secondTestLength = 70;

/**
 * Builds the command with which a node tells the device that it serves. The command succeeds if the node holds one
 * chosen VIP of any group on a link that is not down. It asks the kernel, because Pacemaker may not answer while
 * Corosync forms a new membership.
 */
function buildHeuristics(groups: readonly MovingGroup[]): Record<string, string> {
  const isUnique = ({ byInterface }: MovingAddress) => !byInterface;
  const unique = keepWhatFits(
    groups.flatMap(({ addresses }) => addresses.find(isUnique)?.address.first.address.text ?? []),
    maxVipListLength,
  );
  // An address such as fe80::1 can also exist on a standby node, so only its interface shows which node serves.
  const withInterface = keepWhatFits(
    groups.flatMap(({ addresses }) =>
      addresses.some(isUnique) ? [] : addresses.flatMap(formatVipWithInterface).slice(0, 1),
    ),
    maxVipListLength - (unique.length > 0 ? unique.join(' ').length + secondTestLength : 0),
  );
  const tests = [
    // A real server of LVS has the VIP on lo in every state.
    ...buildVipTest(unique, "-e DOWN -e '^lo '"),
    ...buildVipTest(withInterface, '-e DOWN'),
  ];
  if (tests.length === 0) return {};
  return { holds_vip: `/bin/sh -c "${tests.join(' || ')}"` };
}

function keepWhatFits(texts: readonly string[], maxLength: number): string[] {
  const distinct = [...new Set(texts)];
  return distinct.filter((_, index) => distinct.slice(0, index + 1).join(' ').length <= maxLength);
}

/**
 * Returns the words that make `ip address show to` look for a VIP on its own interface. All nodes run the same command,
 * so the interface must have the same name on all of them. The name must also need no quoting, because the command
 * passes through corosync.conf, a shell and xargs.
 */
function formatVipWithInterface({ address, interfaces }: MovingAddress): string[] {
  const [link = '', ...others] = new Set(Object.values(interfaces));
  const isUsable = others.length === 0 && /^\w+(?:[.-]\w+)*$/.test(link);
  return isUsable ? [`${address.first.address.text} dev ${link}`] : [];
}

/** Returns a shell pipeline that succeeds if the node has one of the VIPs in a line that matches no excluded pattern. */
function buildVipTest(vips: readonly string[], excludedPatterns: string): string[] {
  const [first] = vips;
  if (first === undefined) return [];
  const show =
    vips.length === 1
      ? `ip -brief address show to ${first}`
      : `echo ${vips.join(' ')} | xargs -n ${first.split(' ').length} ip -brief address show to`;
  return [`${show} | grep -qv ${excludedPatterns}`];
}

function reportUnusableHost(host: string, at: Span | undefined): Diagnostic[] {
  const address = parseIpAddress(host);
  const hasOnlyHostCharacters = /^[\dA-Fa-f:.]+$/.test(host) || isNodeName(host);
  const problem = !hasOnlyHostCharacters
    ? 'is not a host name or an IP address'
    : address
      ? explainWhyNodeAddressIsUnusable(address)
      : (findHostNameProblem(host) ?? (isNodeName(host) ? undefined : 'is not a host name'));
  if (problem === undefined) return [];
  return [
    report(quorumDeviceFindings.badHost, {
      summary: `the quorum device '${host}' ${problem}`,
      at,
      help: 'give the name or the address of the machine that runs corosync-qnetd, without a port',
    }),
  ];
}

/** True if two texts are the same IP address, or the same host name. A name without a domain matches any domain. */
function isSameHost(first: string, second: string): boolean {
  const [one, other] = [first, second].map((text) => parseIpAddress(text));
  if (one || other) return !!one && !!other && toIpAddressKey(one) === toIpAddressKey(other);
  const [shorter = '', longer = ''] = [first, second]
    .map((text) => text.toLowerCase())
    .sort((a, b) => a.length - b.length);
  return shorter === longer || shorter === longer.split('.')[0];
}

function reportHostInsideCluster(
  host: string,
  at: Span | undefined,
  { cluster, options }: RuleContext,
): Diagnostic[] {
  const vips = indexVipsByAddress(cluster.groups.flatMap(({ instances }) => instances));
  const listHostsOfNode = (node: string, addresses: readonly string[]) => [
    node,
    ...addresses,
    ...(options.companion?.nodes ?? [])
      .filter(({ name: { value } }) => value === node)
      .flatMap((configured) => configured.addresses.map(({ value }) => value)),
    ...cluster.configurations
      .filter((configuration) => configuration.node === node)
      .flatMap(({ instances, staticAddresses }) => [
        ...instances.flatMap(({ sourceAddress }) => sourceAddress.value?.text ?? []),
        ...staticAddresses.map(({ address }) => address.text),
      ]),
  ];
  const node = cluster.nodes.find(({ name, addresses }) =>
    listHostsOfNode(name, addresses).some((text) => isSameHost(host, text)),
  );
  const isVip = [...vips.values()].some(({ address }) => isSameHost(host, address.text));
  if (!node && !isVip) return [];
  return [
    report(quorumDeviceFindings.insideCluster, {
      summary: `the quorum device ${host} is ${isVip ? 'a VIP' : `the node ${node?.name}`} of this cluster`,
      detail: 'The device would fail together with a node, and the other node would not take over.',
      at,
      help: 'run corosync-qnetd on a third machine, and give its name',
    }),
  ];
}

function reportOddNodeCount(at: Span | undefined, { cluster: { nodes } }: RuleContext): Diagnostic[] {
  if (nodes.length % 2 === 0) return [];
  return [
    report(quorumDeviceFindings.oddNodeCount, {
      summary: `a quorum device needs an even number of nodes, and this cluster has ${nodes.length}`,
      at,
      help:
        nodes.length === 1
          ? 'give the keepalived.conf of the other node too'
          : 'leave out the quorum device: a majority of the nodes already decides',
    }),
  ];
}

function reportPolicyThatDefeatsDevice(context: RuleContext): Diagnostic[] {
  const { quorum, companion } = context.options;
  const policy = quorum ?? companion?.cluster.quorum?.value;
  if (policy !== 'ignore' && (policy !== 'freeze' || isFencingEnabled(context))) return [];
  return [
    report(quorumDeviceFindings.policyDefeatsDevice, {
      summary: `a quorum device has no effect with no-quorum-policy=${policy}`,
      detail: 'The node without quorum would keep its VIPs, while the other node starts them too.',
      at: quorum === undefined ? companion?.cluster.quorum?.at : undefined,
      help: 'do not set the quorum policy; with a quorum device it defaults to stop, or to demote for Redis',
    }),
  ];
}

/** Warns if the user has copied the advised command unchanged. That is no error, because stored files may have the name. */
const warnOfPlaceholderHost = (at: Span | undefined): Diagnostic =>
  report(quorumDeviceFindings.placeholderHost, {
    summary: `the quorum device is named ${thirdMachine}, which is only a placeholder`,
    at,
    help: `replace ${thirdMachine} with the name or the address of the machine that runs corosync-qnetd`,
  });

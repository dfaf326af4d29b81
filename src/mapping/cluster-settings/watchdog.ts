import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { companionFindings } from '../../companion/findings.ts';
import { computeWatchdogFencing } from '../../plan/watchdog.ts';
import type { WatchdogFencing } from '../../plan/watchdog-fencing.ts';
import { type Contribution, describeOriginOfClusterElement } from '../contribution.ts';
import { chooseFencingMode, findQuorumDeviceHost, type RuleContext } from '../rule.ts';
import { quorumDeviceTimers } from './quorum-device.ts';
import { watchdogFindings } from './watchdog-findings.ts';

const rule = 'fencing';

/** Returns the timeouts of fencing by watchdog for this token timeout, or undefined if the cluster has no watchdog. */
export function chooseWatchdogTimeouts(context: RuleContext, tokenMs: number): WatchdogFencing | undefined {
  if (chooseFencingMode(context) !== 'watchdog') return undefined;
  const hasDevice = findQuorumDeviceHost(context.options) !== undefined;
  return computeWatchdogFencing(tokenMs, hasDevice ? quorumDeviceTimers.syncTimeoutMs : 0);
}

/** Returns the settings, cluster properties and messages of a cluster that is fenced by SBD without a disk. */
export function enableWatchdogFencing(context: RuleContext, watchdog: WatchdogFencing): Contribution {
  const { fencing: option, companion } = context.options;
  const configured = companion?.fencing;
  const at = configured?.kind === 'watchdog' ? configured.at : undefined;
  const explain = (why: string) => describeOriginOfClusterElement(rule, 'approximate', why, [at]);
  const origin = explain('a node that hangs or loses quorum is reset by its watchdog before its VIPs move');
  return {
    cluster: { fencing: 'watchdog', watchdog, origins: { fencing: origin } },
    properties: [
      { name: 'stonith-enabled', value: 'true', origin },
      {
        // pcs 0.11 accepts this property only as a number of seconds without a unit.
        name: 'stonith-watchdog-timeout',
        value: `${watchdog.waitS}`,
        origin: explain(`after ${watchdog.waitS} seconds, a lost node has certainly been reset`),
      },
      {
        name: 'stonith-timeout',
        value: `${watchdog.fencingTimeoutS}s`,
        origin: explain('fencing must not time out during that wait'),
      },
      {
        // This is the default. It is set because a stopped cluster may still have the 3 s of a plan without fencing.
        name: 'dc-deadtime',
        value: '20s',
        origin: explain('a starting node waits for the others before it considers them lost'),
      },
    ],
    manualSteps: [
      {
        title: 'Give every node a watchdog',
        instruction:
          `Every node needs the package sbd, and a ${watchdog.device} that no other program uses. ` +
          'A server usually has a watchdog in its chipset or its management controller. ' +
          'For a virtual machine, add one in the hypervisor, such as i6300esb in KVM. ' +
          'The preflight step checks the watchdog without starting it.',
        when: 'before',
        from: origin.from,
      },
    ],
    diagnostics: [
      ...(option && configured && configured.kind !== 'watchdog'
        ? [
            report(companionFindings.overruled, {
              summary: '--fencing watchdog overrides the fencing in kp2pcm.yaml',
              at: configured.at,
            }),
          ]
        : []),
      ...reportMissingThirdVote(context, at),
      ...reportIgnoredQuorum(context),
    ],
  };
}

function reportMissingThirdVote({ cluster, options }: RuleContext, at: Span | undefined): Diagnostic[] {
  if (cluster.nodes.length > 2 || findQuorumDeviceHost(options)) return [];
  const isPair = cluster.nodes.length === 2;
  return [
    report(watchdogFindings.noThirdVote, {
      summary: `fencing by watchdog needs a third vote, and this cluster has only ${isPair ? 'two nodes' : 'one node'}`,
      detail:
        'A node resets itself when it loses quorum. Without a third vote, the failure of one node would reset the other one too.',
      at,
      help: isPair
        ? 'add --quorum-device HOST or a third node, or use fencing devices in kp2pcm.yaml'
        : 'give the keepalived.conf of the other nodes too, and add --quorum-device HOST for a pair',
    }),
  ];
}

function reportIgnoredQuorum({ options: { quorum, companion } }: RuleContext): Diagnostic[] {
  if ((quorum ?? companion?.cluster.quorum?.value) !== 'ignore') return [];
  return [
    report(watchdogFindings.quorumIgnored, {
      summary: 'fencing by watchdog does not work with no-quorum-policy=ignore',
      detail: 'A node that boots without contact to the others would start the VIPs that they still hold.',
      at: quorum === undefined ? companion?.cluster.quorum?.at : undefined,
      help: 'do not set the quorum policy; with fencing it defaults to stop, or to demote for Redis',
    }),
  ];
}

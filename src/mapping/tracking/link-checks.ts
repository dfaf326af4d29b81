import { agentText, watcherPath } from '../../../templates/agents/index.ts';
import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { linkPollIntervalMs } from '../../plan/failover-time.ts';
import type { AgentProfile, PlanFile } from '../../plan/plan.ts';
import { explainLinesInReport, retriedAfterFailure } from '../contribution.ts';
import type { Definition } from '../model/tracking.ts';
import { decideWhichResourceAgentsToUse } from '../profile.ts';
import type { Rule } from '../rule.ts';
import { type CheckKind, createHealthCheckTranslator } from './check-rule.ts';

const commonLinkSettings: Omit<CheckKind<Definition>, 'agent'> = {
  rule: 'track-interface',
  sentence:
    'a tracked interface, including the instance’s own, becomes a clone of ocf:heartbeat:ethmonitor and ' +
    'a location rule; in the fast profile, the kernel reports link changes to an agent of kp2pcm instead',
  kind: 'interface',
  checksIn: ({ checks }) => checks.links,
  definedIn: (_, tracked) => tracked.map((name) => ({ name })),
  runsWhereTracked: true,
  explainTrackingEntry: ({ name, isOwn, weight }, group) =>
    `A clone monitors ${name}, and a location rule of ${group} uses the result${isOwn && weight > 0 ? '. The weight is part of the node’s score' : ''}.`,
};

/**
 * Defines which resource agent monitors a tracked interface:
 * - `--agents standard` uses ocf:heartbeat:ethmonitor, which writes 1 for "link up".
 * - `--agents fast` uses ocf:kp2pcm:track, which writes 0 for "link up".
 * Each agent has its own node attribute. If they shared one, the old agent's "link up" would mean "link down" after the
 * user switches agents, and Pacemaker would stop the VIPs.
 */
export const linkChecks: Readonly<Record<AgentProfile, CheckKind<Definition>>> = {
  standard: {
    ...commonLinkSettings,
    attributePrefix: 'ethmonitor',
    agent: ({ name }, attribute) => ({
      agent: 'ocf:heartbeat:ethmonitor',
      // Without these parameters, ethmonitor also sends ARP requests, and retries for 40 s before it reports a link as
      // down.
      attributes: { interface: name, name: attribute, link_status_only: 'true', repeat_count: '1' },
      operations: `${linkPollIntervalMs / 1000}s`,
      description: `monitors the link of ${name} and sets ${attribute} to 1 if it is up and 0 if it is down`,
    }),
    states: { up: ['eq', '1', 'has a link'], down: ['eq', '0', 'has no link'] },
  },
  fast: {
    ...commonLinkSettings,
    agent: ({ name }, attribute) => ({
      agent: 'ocf:kp2pcm:track',
      attributes: { interface: name, name: attribute },
      // Use a long monitor interval, because kp2pcm-watcher.service reports each link change at once. The monitor
      // operation only has to restart the watcher if it hangs or dies.
      operations: '30s',
      meta: retriedAfterFailure,
      description: `monitors the link of ${name} and sets ${attribute} to 0 if it is up and 1 if it is down`,
    }),
    states: { up: ['eq', '0', 'has a link'], down: ['eq', '1', 'has no link'] },
  },
};

const recordHowDontTrackPrimaryWasTranslated: Rule['translateToPacemaker'] = ({ groups }) => ({
  outcomes: explainLinesInReport(
    groups
      .flatMap(({ source }) => listInstanceConfigsOfAllNodes(source))
      .map((instance) => instance.tracksOwnInterface.from),
    'exact',
    'The instance’s own interface is not monitored.',
  ),
});

const watcherFile: PlanFile = {
  path: watcherPath,
  // watcher.py is not executable, because Pacemaker would list an executable file in this directory as a resource
  // agent.
  mode: '0644',
  content: agentText['watcher.py'],
  why: 'program of kp2pcm-watcher.service, which reports link changes and deleted VIPs to the agents',
};

export const trackInterface: Rule = {
  name: commonLinkSettings.rule,
  sentence: commonLinkSettings.sentence,
  translateToPacemaker(context) {
    const profile = decideWhichResourceAgentsToUse(context.options);
    const links = createHealthCheckTranslator(
      linkChecks[profile],
      recordHowDontTrackPrimaryWasTranslated,
    ).translateToPacemaker(context);
    return [...[links].flat(), { files: profile === 'fast' ? [watcherFile] : [] }];
  },
};

import { hasErrors } from '../../grammar/source/diagnostic.ts';
import { groupHostsIntoClusters } from '../cluster/host-groups.ts';
import { type GainAndCost, summarizeGainAndCost } from '../emit/report/gain-and-cost/assessment.ts';
import { judgePlan, type Verdict } from '../emit/report/gain-and-cost/verdict.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import { toIpAddressKey } from '../keepalived/words/ip-address.ts';
import type { TranslateInput, Translation } from '../pipeline/input-and-result.ts';
import type { HostFile } from '../pipeline/translation-command.ts';
import { listOwnAgents } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../plan/protection.ts';
import { explainWhyHostsMayBeSeveralClusters, splitHostsByVrrpSettings } from './ambiguous-hosts.ts';

export interface SurveyedHost extends Pick<NodeConfiguration, 'node' | 'instances' | 'secrets'> {
  readonly file: HostFile;
}

export interface SkippedHost extends HostFile {
  readonly reason: string;
}

/** Hosts that appear to form one cluster. */
export interface HostGroup {
  /**
   * How certain it is that these hosts form one cluster.
   * - `found`: nothing suggests otherwise.
   * - `probable`: other hosts have the same VIP, but with different settings.
   * - `ambiguous`: the hosts may be several clusters that cannot be told apart.
   * - `no-partner`: there is only one host, and no other host has any of its VIPs.
   */
  readonly status: 'found' | 'probable' | 'ambiguous' | 'no-partner';
  /** Explains why it is not certain that the hosts form one cluster. Absent if the status is `found`. */
  readonly note?: string;
  readonly hosts: readonly SurveyedHost[];
}

export interface SurveyedCluster extends Pick<HostGroup, 'status' | 'note'> {
  readonly name: string;
  readonly nodes: readonly HostFile[];
  readonly vips: readonly string[];
  /** The errors that prevent the translation of the cluster. */
  readonly errors: readonly string[];
  /**
   * The problems that kp2pcm found in the existing Keepalived setup. This field and the next five are absent if the
   * cluster was not translated.
   */
  readonly wrongToday?: readonly string[];
  readonly manualSteps?: readonly string[];
  readonly agents?: readonly string[];
  /** What protects the migrated cluster from split brain, such as `quorum device`. Empty if nothing does. */
  readonly protection?: readonly string[];
  readonly gainAndCost?: GainAndCost;
  readonly verdict?: Verdict;
  /**
   * The kp2pcm command with which the user can translate this cluster. Absent if it is unclear which of the hosts form
   * a cluster.
   */
  readonly command?: string;
}

export interface Survey {
  readonly format: 'kp2pcm.survey/1';
  readonly clusters: readonly SurveyedCluster[];
  readonly skipped: readonly SkippedHost[];
}

/**
 * Reads the configuration of one host, or returns the reason why the survey skips the host.
 * @param explainMissingInstance Returns the end of the reason for a complete configuration without a vrrp_instance.
 */
export function readHostConfiguration(
  file: HostFile,
  input: TranslateInput,
  explainMissingInstance = (): string => '',
): SurveyedHost | SkippedHost {
  const { configurations, unread } = readNodeConfigurations(input);
  const [configuration] = configurations;
  if (!configuration || hasErrors(unread))
    return {
      ...file,
      reason: unread.find(({ severity }) => severity === 'error')?.summary ?? 'it cannot be read',
    };
  const { instances, secrets, lacksFiles } = configuration;
  if (instances.length > 0) return { file, node: file.name, instances, secrets };
  const hint = lacksFiles
    ? ', and included files are missing: fetch all of /etc/keepalived'
    : explainMissingInstance();
  return { ...file, reason: `the configuration has no vrrp_instance${hint}` };
}

export function findClusters(hosts: readonly SurveyedHost[]): HostGroup[] {
  return groupHostsIntoClusters(hosts).flatMap((group): HostGroup[] => {
    if (group.length === 1) {
      const note = 'No other host has one of its VIPs. Add the file of its partner.';
      return [{ status: 'no-partner', note, hosts: group }];
    }
    const reason = explainWhyHostsMayBeSeveralClusters(group);
    if (reason === undefined) return [{ status: 'found', hosts: group }];
    const note = `${reason} These hosts have the same settings. Check that they are one cluster.`;
    return (
      splitHostsByVrrpSettings(group)?.map((alike) => ({ status: 'probable', note, hosts: alike })) ?? [
        { status: 'ambiguous', note: `${reason} Survey the hosts of each network separately.`, hosts: group },
      ]
    );
  });
}

/** The result of translating a group of hosts, and the command line that would give the same result. */
export interface GroupTranslation extends Pick<Translation, 'plan' | 'diagnostics'> {
  readonly command: string;
}

/**
 * Summarises one cluster for the output of `kp2pcm survey`: its nodes, VIPs, errors, existing problems and manual
 * steps.
 * @param translation The result of translating the hosts. It is absent if the hosts may be several clusters.
 */
export function summarizeHostGroupAsCluster(
  name: string,
  { hosts, ...assessment }: HostGroup,
  translation?: GroupTranslation,
): SurveyedCluster {
  const vips = hosts.flatMap(({ instances }) => instances.flatMap(({ addresses }) => addresses));
  const errors = (translation?.diagnostics ?? []).filter(({ severity }) => severity === 'error');
  return {
    name,
    ...assessment,
    nodes: hosts.map(({ file }) => file),
    vips: [...new Map(vips.map(({ address }) => [toIpAddressKey(address), address.text])).values()],
    errors: errors.map(({ code, summary }) => `${summary} (${code})`),
    ...(translation?.plan && summarizePlan(translation.plan)),
    ...(translation && { command: translation.command }),
  };
}

function summarizePlan(
  plan: Plan,
): Pick<SurveyedCluster, 'wrongToday' | 'manualSteps' | 'agents' | 'protection' | 'gainAndCost' | 'verdict'> {
  return {
    wrongToday: (plan.faults ?? []).map(({ summary }) => summary),
    manualSteps: plan.manualSteps.map(({ title }) => title.replace(/\.$/, '')),
    agents: listOwnAgents(plan),
    protection: listProtectionsFromSplitBrain(plan),
    gainAndCost: summarizeGainAndCost(plan),
    verdict: judgePlan(plan),
  };
}

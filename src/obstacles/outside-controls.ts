// Reports the jobs and unit settings that control Keepalived. describe-controls.sh gives the same remedies on the nodes.

import { type Diagnostic, type ReportDetails, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { KeepalivedControl } from '../keepalived/node-facts.ts';
import { standbyProgram } from '../keepalived/scripts/line-edits.ts';
import type { ManualStep, Plan } from '../plan/plan.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { obstacleFindings } from './findings.ts';

const listControls = (configurations: readonly NodeConfiguration[]) =>
  configurations.flatMap(({ node, facts }) =>
    (facts?.controls ?? []).map((control) => ({ ...control, node })),
  );

type ControlOnNode = KeepalivedControl & { readonly node: string };

const formatPlace = ({ file, line }: KeepalivedControl): string => `${file}:${line}`;

function describeControlPlaces(controls: readonly ControlOnNode[]): string {
  const places = [...groupByKey(controls, formatPlace)].map(
    ([place, found]) => `${place} on ${joinWithAnd([...new Set(found.map(({ node }) => node))])}`,
  );
  return `See ${places.join(', ')}.`;
}

/** Lists the tasks for the jobs that the search cannot judge. They are no warnings, because most such jobs are harmless. */
export function listStepsForJobs(configurations: readonly NodeConfiguration[]): ManualStep[] {
  const mentions = listControls(configurations).filter(({ kind }) => kind === 'mentions');
  const unsearched = configurations.flatMap(({ node, facts }) => (facts?.isSearchUnfinished ? node : []));
  const steps: ManualStep[] = [];
  if (unsearched.length > 0)
    steps.push({
      title: 'Repeat the search for jobs that control Keepalived',
      instruction: `The search did not finish on ${joinWithAnd(unsearched)}, so a failover may be lost without a warning. Collect again when the load is lower, or read the crontabs and timers yourself.`,
      when: 'before',
      from: [],
    });
  if (mentions.length > 0)
    steps.push({
      title: 'Read the jobs that name Keepalived',
      instruction: `If a job asks for its role or whether it runs, the answer is wrong after the cutover. Test for the VIP instead, with \`test -n "$(ip -o address show to VIP)"\`. ${describeControlPlaces(mentions)}`,
      when: 'before',
      from: [],
    });
  return steps;
}

export function warnOfOutsideControls(
  configurations: readonly NodeConfiguration[],
  plan: Plan,
): Diagnostic[] {
  const hasStandby = plan.files.some(({ path }) => path === standbyProgram);
  const controls = listControls(configurations);
  // The starts in a job that stops Keepalived belong to its warning, because they are removed or accepted with the job.
  const jobs = new Set(controls.flatMap(({ kind, file }) => (kind === 'job' ? file : [])));
  const alike = groupByKey(
    controls.map((one) => (isStart(one.kind) && jobs.has(one.file) ? { ...one, kind: 'job' } : one)),
    ({ kind, subject, file }) => `${kind} ${subject} ${file}`,
  );
  return [...alike.values()].flatMap((same) => warnOfControl(same, hasStandby) ?? []);
}

const isStart = (kind: string): boolean => kind === 'revives' || kind === 'boots';

const lastSteps = 'Try that with Keepalived, and collect again';
const plannedWork =
  'A job for planned work needs no check: accept this warning, and let the job run `pcs node standby` and `pcs node unstandby` from the cutover on';

function adviseCheckOfUnit(
  unit: string,
  nextSteps: string,
  condition = '',
): Pick<ReportDetails, 'help' | 'briefHelp'> {
  const script = `script "/usr/bin/systemctl is-active --quiet ${unit}"`;
  const name = `chk_${unit.replace(/[^A-Za-z0-9]/g, '_')}`;
  const briefHelp = `${condition}let each instance track a check without a weight, such as ${script}. ${nextSteps}`;
  const help = `${briefHelp}

vrrp_script ${name} {
  ${script}
}
track_script { # in each vrrp_instance
  ${name}
}`;
  return { help, briefHelp };
}

function warnOfControl(
  same: readonly [ControlOnNode, ...ControlOnNode[]],
  hasStandby: boolean,
): Diagnostic | undefined {
  const [{ kind, subject = 'SERVICE', file }] = same;
  const places = describeControlPlaces(same);
  const controls = [...new Set(same.map(formatPlace))];
  const detail = `With Pacemaker, that moves no VIP, so this failover is lost. ${places}`;
  if (kind === 'job')
    return report(obstacleFindings.stoppedFromOutside, {
      summary: `a job stops Keepalived in ${file}`,
      detail,
      controls,
      ...adviseCheckOfUnit(
        subject,
        `It must test the same as the job. Then remove the job. ${lastSteps}. ${plannedWork}`,
      ),
    });
  if (kind === 'bound')
    return report(obstacleFindings.stoppedFromOutside, {
      summary: `systemd stops Keepalived together with ${subject}`,
      detail,
      controls: controls.map((place) => `${place}=${subject}`),
      ...adviseCheckOfUnit(subject, lastSteps),
    });
  if (kind === 'requires')
    return report(obstacleFindings.stoppedOnRequest, {
      summary: `systemd stops Keepalived together with ${subject}, but not at a crash`,
      detail: `Only a requested stop or restart moves the VIPs today. With Pacemaker, it moves none. ${places}`,
      ...adviseCheckOfUnit(subject, 'Otherwise accept this warning', 'only if the VIPs need this service, '),
    });
  if (hasStandby && (kind === 'restart' || kind === 'revives'))
    return report(obstacleFindings.returnIsLost, {
      summary: `${kind === 'restart' ? `Restart=${subject}` : file} restarts Keepalived after a script has stopped it`,
      detail: `In the cluster, that node stays on standby until you let it in. ${places}`,
      controls,
      help: `let a check fail with exit 1 in place of the stop, and track it in each vrrp_instance without a weight. ${kind === 'revives' ? 'Then remove the job. ' : ''}${lastSteps}`,
    });
  if (!isStart(kind)) return undefined;
  return report(obstacleFindings.startedFromOutside, {
    summary: `a job starts Keepalived in ${file}`,
    detail: `After the migration, Keepalived must stay stopped. ${places}`,
    help: 'remove that command, at the latest at the cutover, and collect again',
  });
}

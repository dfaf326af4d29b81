// Decides which of the scripts that stop Keepalived put their node on standby in the cluster.

import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { NodeConfiguration, ScriptTouchingKeepalived } from '../../../keepalived/node-configuration.ts';
import type { EditedFile } from '../../../keepalived/scripts/line-edits.ts';
import type { KeepalivedStops } from '../../../plan/standby-scripts.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import type { Checks } from '../../model/tracking.ts';
import type { ServiceDecisions } from './choose-services.ts';

type Words = readonly string[];

interface Surroundings {
  readonly cluster: FailoverCluster;
  readonly groups: readonly MovingGroup[];
  readonly services: ServiceDecisions;
}

export interface StandbyDecisions {
  /** The scripts that put their node on standby. */
  readonly scripts: ReadonlySet<ScriptTouchingKeepalived>;
  /** The scripts whose stop stays and moves nothing, each with a clause that gives the reason. */
  readonly obstacles: ReadonlyMap<ScriptTouchingKeepalived, string>;
  /** Returns the command line that the cluster runs for one of keepalived.conf. */
  readonly translateCommand: (argv: Words) => Words;
  readonly forPlan: KeepalivedStops | undefined;
}

/** True if the VIPs leave a node without the check's service anyway, so that its stop of Keepalived is not needed. */
export function isStopCoveredByService(check: string, services: ServiceDecisions): boolean {
  if (services.replacedCheckKeys.has(`script ${check}`)) return true;
  return services.analysedChecks.some(
    ({ name, inScript, tracked }) =>
      name === check &&
      inScript.some(
        ({ unit, needsKeepalivedWhileRunning }) =>
          !needsKeepalivedWhileRunning &&
          (services.unitTests.some((test) => test.name === check) ||
            services.all.some(
              ({ units, dependentGroups }) =>
                units.includes(unit) &&
                tracked.every(({ group }) => dependentGroups.some((needing) => needing.group === group)),
            )),
      ),
  );
}

function findObstacle(
  { check, notify, reason }: ScriptTouchingKeepalived,
  { groups, services }: Surroundings,
): string | undefined {
  if (groups.some(({ following }) => following)) return 'a standby would stop a copy of the replicated data';
  if (notify && services.replaced.has(notify)) return 'the cluster does not run the script';
  if (check !== undefined && services.all.some(({ found, place }) => !found && place.kind !== 'clone'))
    return 'a service of kp2pcm.yaml runs only on the active node, so the check might take all others out';
  return reason;
}

export function chooseStandbys(surroundings: Surroundings): StandbyDecisions {
  const { cluster, services } = surroundings;
  const scripts = new Set<ScriptTouchingKeepalived>();
  const obstacles = new Map<ScriptTouchingKeepalived, string>();
  for (const script of cluster.configurations.flatMap(({ actingScripts = [] }) => actingScripts)) {
    const { call, check } = script;
    if (call?.verb !== 'stop' || (check !== undefined && isStopCoveredByService(check, services))) continue;
    const obstacle = findObstacle(script, surroundings);
    if (obstacle === undefined) scripts.add(script);
    else obstacles.set(script, obstacle);
  }
  const commands = new Map(
    [...scripts].flatMap(({ standby }) => (standby ? [[standby.original.join('\0'), standby] as const] : [])),
  );
  const findCommand = (argv: Words) => commands.get(argv.join('\0'));
  // The plan assumes that a node whose files were not given has the scripts of the first node.
  const nodes = cluster.nodes.flatMap(({ name: node }) => {
    const configuration =
      cluster.configurations.find((one) => one.node === node) ?? cluster.configurations[0];
    return configuration ? [{ node, configuration, own: configuration.actingScripts ?? [] }] : [];
  });
  const copies = nodes.flatMap(({ node, configuration, own }) => {
    const edited = own.flatMap((script) => (scripts.has(script) && script.standby?.files) || []);
    // The nodes share a resource, so a node whose script has no stop needs an unchanged copy.
    const unchanged = listCommandLines(configuration).flatMap((argv) =>
      (findCommand(argv)?.files ?? []).flatMap(({ path }) =>
        argv.some((word) => word.includes(path)) ? { path, edits: [] } : [],
      ),
    );
    return mergeEdits([...edited, ...unchanged]).map((file) => ({ node, ...file }));
  });
  const handled = nodes.flatMap(({ node, configuration: { filesWithKnownStops = [] }, own }) => {
    const open = new Set(own.flatMap((script) => (obstacles.has(script) && script.paths) || []));
    return filesWithKnownStops.filter((path) => !open.has(path)).map((path) => ({ node, path }));
  });
  const checks = new Set([...scripts].flatMap(({ check }) => check ?? []));
  for (const { check = '' } of obstacles.keys()) checks.delete(check);
  return {
    scripts,
    obstacles,
    translateCommand: (argv) => findCommand(argv)?.argv ?? argv,
    forPlan: scripts.size + handled.length > 0 ? { checks: [...checks], copies, handled } : undefined,
  };
}

function listCommandLines({ scripts, instances, syncGroups }: NodeConfiguration): Words[] {
  const notifyScripts = [...instances, ...syncGroups].flatMap((owner) => owner.notifyScripts);
  return [...scripts, ...notifyScripts].map(({ argv }) => argv);
}

/** Several command lines may reach different stops in one file. */
function mergeEdits(files: readonly EditedFile[]): EditedFile[] {
  return [...groupByKey(files, ({ path }) => path)].map(([path, same]) => {
    const all = same.flatMap(({ edits }) => edits);
    return { path, edits: [...new Map(all.map((edit) => [`${edit.line} ${edit.old}`, edit])).values()] };
  });
}

export function letChecksRunCopies(checks: Checks, { scripts, translateCommand }: StandbyDecisions): Checks {
  if (scripts.size === 0) return checks;
  return {
    ...checks,
    scripts: checks.scripts.map((check) => ({
      ...check,
      variants: check.variants.map(({ definition, ...variant }) => ({
        ...variant,
        definition: { ...definition, argv: translateCommand(definition.argv) },
      })),
    })),
  };
}

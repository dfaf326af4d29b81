import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { convertLineAndColumnToRange } from '../../mapping/contribution.ts';
import { pacemakerFindings } from '../../mapping/findings.ts';
import { getResourceLookupTables, profileOf } from '../../plan/contents.ts';
import type { Origin, Plan } from '../../plan/plan.ts';
import { hasStaticEntries } from '../../plan/static-network.ts';

interface UnsupportedFeature {
  readonly what: string;
  readonly reason: string;
  readonly origin: Pick<Origin, 'from'> | undefined;
}

/**
 * Checks whether the scripts that `--plain` generates can migrate this plan safely. Returns one error for
 * each unsupported feature, such as a load balancer.
 */
export function reportFeaturesUnsupportedInPlainMode(
  plan: Plan,
  diagnostics: readonly Diagnostic[] = [],
): Diagnostic[] {
  if (profileOf(plan) === 'fast')
    return [
      reportUnsupportedFeature({
        what: 'a plan of the fast profile',
        reason:
          'The agents of that profile need a background process that is written in Python. ' +
          'An output directory keeps its profile unless you pass --agents standard.',
        origin: undefined,
      }),
    ];
  const obstacles = [findUnsupportedVips, findUnsupportedServices, findUnsupportedSettings].flatMap((find) =>
    find(plan),
  );
  obstacles.push(...findChecksThatNeedKeepalivedRunning(diagnostics));
  // Report resource agents that need Python only if nothing else prevents the use of `--plain`. An unsupported feature
  // often uses a Python agent, and the user would then get two errors for one cause.
  const all = obstacles.length > 0 ? obstacles : findAgentsThatNeedPython(plan);
  return [...groupByKey(all, ({ reason }) => reason).values()].map(([first]) =>
    reportUnsupportedFeature(first),
  );
}

function reportUnsupportedFeature({ what, reason, origin }: UnsupportedFeature): Diagnostic {
  return report(pacemakerFindings.notPlain, {
    summary: `--plain cannot migrate ${what}`,
    detail: reason,
    at: convertLineAndColumnToRange(origin?.from[0]),
    help: 'use the full scripts: omit --plain, or pass --no-plain if the output directory has plain scripts',
  });
}

function findUnsupportedVips(plan: Plan): UnsupportedFeature[] {
  const { addresses, byId, primitives } = getResourceLookupTables(plan);
  const obstacles: UnsupportedFeature[] = [];
  const addObstacle = (id: string, what: string, reason: string) =>
    obstacles.push({ what, reason, origin: byId.get(id)?.origin });
  const virtualMac =
    'The VIP must be moved off an interface that Keepalived has created. Only the full script has the steps for that.';
  const sameAddress = groupByKey(addresses, ({ address }) => address);
  for (const { resource, address, leaves, interfaces } of addresses) {
    if (leaves) addObstacle(resource, `${address}, which has use_${leaves}`, virtualMac);
    if (Object.values(interfaces).includes('lo'))
      addObstacle(resource, `${address} on lo`, 'The plain rollback.sh uses lo to keep the VIPs up.');
    if ((sameAddress.get(address)?.length ?? 0) > 1)
      addObstacle(
        resource,
        `${address} on several interfaces`,
        'The plain scripts expect each VIP on only one interface.',
      );
  }
  for (const { id, agent } of primitives)
    if (agent === 'ocf:kp2pcm:vmac') addObstacle(id, `the virtual MAC address of ${id}`, virtualMac);
  for (const { group, addresses: groupVips } of plan.instances)
    if (groupVips.length === 0)
      addObstacle(group, `${group}, which has no VIP`, 'The plain scripts find the MASTER by its VIP.');
  return obstacles;
}

function findUnsupportedServices(plan: Plan): UnsupportedFeature[] {
  const { balancers = [], followed = [] } = plan;
  return [
    ...balancers.map(({ origin }) => ({
      what: 'a load balancer (virtual_server)',
      reason: 'The IPVS table and its health checker need a handover that only the full script performs.',
      origin,
    })),
    ...followed.map(({ group, resource, origin }) => ({
      what: `${group}, which follows ${resource}`,
      reason: 'That resource is in an existing cluster, and the plain script only creates a new one.',
      origin,
    })),
    ...getResourceLookupTables(plan)
      .primitives.filter(({ agent }) => agent === 'ocf:heartbeat:nfsserver')
      .map(({ origin }) => ({
        what: 'an NFS server',
        reason: 'Only the full script checks the shared disk and stops the servers on the other nodes.',
        origin,
      })),
    ...getResourceLookupTables(plan)
      .primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:fifo')
      .map(({ origin }) => ({
        what: 'a notify FIFO',
        reason: 'The reader of the FIFO needs a handover that only the full script performs.',
        origin,
      })),
  ];
}

/** The global_defs directives that kp2pcm rejects when it is run with `--plain`, each with the reason. */
const unsupportedGlobalDefs: readonly (readonly [path: RegExp, reason: string])[] = [
  [
    /^global_defs\/(\w*process_names?)\b/,
    'The plain migrate.sh finds the processes of Keepalived by their usual name.',
  ],
  [
    /^global_defs\/(vrrp_startup_delay)\b/,
    'The plain rollback.sh expects Keepalived to elect a MASTER at once.',
  ],
];

function findUnsupportedSettings(plan: Plan): UnsupportedFeature[] {
  const settings = plan.fates.flatMap((directive) =>
    unsupportedGlobalDefs.flatMap(([path, reason]) => {
      const [, keyword] = path.exec(directive.path) ?? [];
      return keyword && directive.fate !== 'ignored'
        ? [{ what: keyword, reason, origin: { from: [directive] } }]
        : [];
    }),
  );
  const overwrittenFiles = getResourceLookupTables(plan)
    .primitives.filter(
      ({ agent, attributes }) => agent === 'ocf:kp2pcm:track-file' && attributes['overwrite'],
    )
    .map(({ origin }) => ({
      what: 'a tracked file with init_file overwrite',
      reason:
        'Its agent would start while Keepalived is still running, and would overwrite the value that decides where the VIPs run.',
      origin,
    }));
  const watchdog = {
    what: 'a cluster with fencing by watchdog',
    reason:
      'sbd resets a node that loses quorum. Only the full scripts check the watchdog, and start and stop the nodes in an order that resets none of them.',
    origin: plan.cluster.origins.fencing,
  };
  const secrets = (plan.commandsWithSecrets ?? []).map(({ from }) => ({
    what: 'a command with a password',
    reason:
      'Only the full script takes the password from the nodes, and keeps it out of the generated files.',
    origin: { from: [from] },
  }));
  const staticEntries = {
    what: 'static addresses, routes or rules',
    reason: 'Only the full scripts hand them over to the unit that restores them after a boot.',
    origin: { from: plan.fates.filter(({ path }) => path.startsWith('static_')) },
  };
  return [
    ...settings,
    ...overwrittenFiles,
    ...secrets,
    ...(hasStaticEntries(plan) ? [staticEntries] : []),
    ...(plan.cluster.watchdog ? [watchdog] : []),
  ];
}

function findChecksThatNeedKeepalivedRunning(diagnostics: readonly Diagnostic[]): UnsupportedFeature[] {
  return diagnostics
    .filter(({ code }) => code === pacemakerFindings.scriptAsksForKeepalived.code)
    .map(({ at }) => ({
      what: 'a check that tests whether Keepalived is running',
      reason:
        'The check would fail on all nodes after the cutover, and stop the VIPs. Remove it from keepalived.conf.',
      origin: { from: at ? [at] : [] },
    }));
}

function findAgentsThatNeedPython(plan: Plan): UnsupportedFeature[] {
  const withPython = plan.files.filter(({ content }) => /^import \w/m.test(content));
  return withPython.map(({ path }) => {
    const agent = `ocf:kp2pcm:${path.split('/').at(-1)}`;
    const user = getResourceLookupTables(plan).primitives.find((primitive) => primitive.agent === agent);
    return {
      what: user?.id ?? path,
      reason: `It needs the agent ${agent}, which contains Python. The plain scripts contain only shell commands.`,
      origin: user?.origin,
    };
  });
}

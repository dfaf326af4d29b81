import { useMemo } from 'preact/hooks';
import { type Plan, type SimulatedStep, simulate, type VerificationSubject } from '../index.ts';

/** The maximum number of nodes or VIPs that are listed by name. Further ones are only counted. */
const maxListedNames = 3;

/** A bar in the timeline of the migration or rollback, such as "Keepalived on lb1". A bar spans one or more phases. */
interface Bar {
  readonly phaseCount: number;
  readonly kind: 'address' | 'keepalived' | 'watching' | 'pacemaker' | 'gap' | 'nothing';
  readonly text: string;
}

/**
 * A chart of what is running in each phase of migrate.sh or rollback.sh. The phases are the columns, and each row
 * consists of bars.
 */
export interface Timeline {
  readonly title: string;
  readonly scriptName: string;
  readonly phases: readonly string[];
  readonly rows: readonly (readonly Bar[])[];
  readonly note: string;
}

/** Returns the timelines of the migration and the rollback, which show what is running in each phase. */
export function buildMigrationAndRollbackTimelines(
  plan: Plan,
  start: SimulatedStep,
): readonly [there: Timeline, back: Timeline] {
  const vipsByNode = groupVipsByNode(plan, start);
  const createVipLane = (text: string) => [createTimelineBar('address', 4, text)];
  const addresses = [...vipsByNode].map(([node, held]) => createVipLane(`${node}: ${formatNameList(held)}`));
  const more = addresses.length - maxListedNames;
  const shown =
    more > 1
      ? [...addresses.slice(0, maxListedNames), createVipLane(`and on ${more} more nodes`)]
      : addresses;
  const nodes = plan.nodes.map(({ name }) => name);
  const migration: Timeline = {
    title: 'Migration',
    scriptName: 'migrate.sh',
    phases: ['Before', 'Prepared', 'Cutover', 'After'],
    rows: [
      ...shown,
      // Draw Keepalived's row of the timeline: Keepalived runs until the cutover, and then a short gap follows. The gap
      // stands for the 0.1 s in which no failover is possible.
      [
        createKeepalivedTimelineBar(2, nodes),
        createTimelineBar('gap', 1, 'no failover for about 0.1 s'),
        emptyBar,
      ],
      [emptyBar, maintenanceBar, pacemakerBar],
    ],
    note: 'The VIPs stay up on their current nodes. In the measurements, no packet was lost.',
  };
  const rollback: Timeline = {
    title: 'Rollback',
    scriptName: 'rollback.sh',
    phases: ['Migrated', 'Paused', 'Handover', 'Rolled back'],
    rows: [
      ...shown,
      [pacemakerBar, maintenanceBar, emptyBar],
      ...buildRowsForKeepalivedRestart(nodes, (name) => vipsByNode.has(name)),
    ],
    note: `You can roll back from every step of the migration. In the measurements, no packet was lost.${describeRollbackDowntime(plan)}`,
  };
  return [migration, rollback];
}

/**
 * Returns the timeline rows that show when Keepalived runs during a rollback. Keepalived starts first on the nodes that
 * hold VIPs, and later on the other nodes.
 */
function buildRowsForKeepalivedRestart(
  nodes: readonly string[],
  holdsVips: (name: string) => boolean,
): Bar[][] {
  const [first, others] = [nodes.filter(holdsVips), nodes.filter((name) => !holdsVips(name))];
  if (first.length === 0 || others.length === 0)
    return [[emptyBar, createTimelineBar('gap', 1, 'no failover'), createKeepalivedTimelineBar(2, nodes)]];
  return [
    [createTimelineBar('nothing', 2), createKeepalivedTimelineBar(2, first)],
    [emptyBar, createTimelineBar('gap', 2, 'no failover'), createKeepalivedTimelineBar(1, others)],
  ];
}

/** The timeline bar that shows when Pacemaker is in maintenance mode. */
const maintenanceBar = createTimelineBar('watching', 2, 'Pacemaker in maintenance mode');
const pacemakerBar = createTimelineBar('pacemaker', 1, 'Pacemaker');
const emptyBar = createTimelineBar('nothing', 1);

function createKeepalivedTimelineBar(phaseCount: number, nodes: readonly string[]): Bar {
  return createTimelineBar('keepalived', phaseCount, `Keepalived on ${formatNameList(nodes)}`);
}

function createTimelineBar(kind: Bar['kind'], phaseCount: number, text = ''): Bar {
  return { kind, phaseCount, text };
}

/** Returns the VIPs of each node that holds at least one. */
function groupVipsByNode({ nodes, instances }: Plan, { groups }: SimulatedStep): Map<string, string[]> {
  const byNode = nodes.map(({ name }) => {
    const held = groups.flatMap(({ group, keepalived }) => (keepalived.nodes.includes(name) ? group : []));
    const nodeInstances = instances.filter(({ group }) => held.includes(group));
    return [name, nodeInstances.flatMap(({ addresses }) => addresses.map(({ address }) => address))] as const;
  });
  return new Map(byNode.filter(([, held]) => held.length > 0));
}

/** Returns a sentence about the VIPs that have downtime during a rollback, or an empty string if there are none. */
function describeRollbackDowntime({ instances }: Plan): string {
  const interruptedVips = instances.flatMap(({ addresses }) =>
    addresses.flatMap(({ address, byInterface }) => (byInterface ? address : [])),
  );
  return interruptedVips.length === 0
    ? ''
    : ` These VIPs are down until Keepalived has started: ${formatNameList(interruptedVips)}.`;
}

function formatNameList(names: readonly string[]): string {
  const more = names.length - maxListedNames;
  const shown = more > 0 ? [...names.slice(0, maxListedNames - 1), `${more + 1} more`] : names;
  return [shown.slice(0, -1).join(', '), ...shown.slice(-1)].filter((part) => part !== '').join(' and ');
}

/** Shows what is running in each phase of the migration and the rollback. */
export function MigrationView({ subject }: { readonly subject: VerificationSubject }) {
  const timelines = useMemo(() => {
    const [start] = simulate(subject, []);
    return start ? buildMigrationAndRollbackTimelines(subject.plan, start) : [];
  }, [subject]);
  return (
    <section aria-labelledby="migration">
      <h2 id="migration">The migration</h2>
      <div class="sides">
        {timelines.map((timeline) => (
          <TimelineTable key={timeline.scriptName} {...timeline} />
        ))}
      </div>
    </section>
  );
}

function TimelineTable({ title, scriptName, phases, rows, note }: Timeline) {
  return (
    <figure>
      <table class="course">
        <caption>
          <strong>{title}</strong> with <code>{scriptName}</code>
        </caption>
        <thead>
          <tr>
            {phases.map((phaseName) => (
              <th key={phaseName} scope="col">
                {phaseName}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((bars, index) => (
            <tr key={index}>
              {bars.map(({ kind, phaseCount, text }) => (
                <td key={kind} colSpan={phaseCount} class={kind === 'nothing' ? '' : `bar ${kind}`}>
                  {text}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <figcaption class="hint">{note}</figcaption>
    </figure>
  );
}

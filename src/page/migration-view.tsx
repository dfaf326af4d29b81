import { useMemo } from 'preact/hooks';
import { type Plan, type SimulatedStep, simulate, type VerificationSubject } from '../index.ts';

/** The maximum number of nodes or VIPs that are listed by name. Further ones are only counted. */
const mostNamed = 3;

/** A bar in the timeline. It shows what is running, or missing, during consecutive phases. */
interface Bar {
  readonly moments: number;
  readonly kind: 'address' | 'keepalived' | 'watching' | 'pacemaker' | 'gap' | 'nothing';
  readonly text: string;
}

/** The timeline of one script. The bars of each lane together cover all phases. */
export interface Course {
  readonly title: string;
  readonly script: string;
  readonly moments: readonly string[];
  readonly lanes: readonly (readonly Bar[])[];
  readonly note: string;
}

/** Returns the timelines of the migration and the rollback, which show what is running in each phase. */
export function migrationOf(plan: Plan, start: SimulatedStep): readonly [there: Course, back: Course] {
  const holders = addressesByNode(plan, start);
  const stays = (text: string) => [bar('address', 4, text)];
  const addresses = [...holders].map(([node, held]) => stays(`${node}: ${inWords(held)}`));
  const more = addresses.length - mostNamed;
  const shown = more > 1 ? [...addresses.slice(0, mostNamed), stays(`and on ${more} more nodes`)] : addresses;
  const nodes = plan.nodes.map(({ name }) => name);
  const there: Course = {
    title: 'Migration',
    script: 'migrate.sh',
    moments: ['Before', 'Prepared', 'Cutover', 'After'],
    lanes: [
      ...shown,
      // The duration of the gap comes from docs/measured.md.
      [keepalived(2, nodes), bar('gap', 1, 'no failover for about 0.1 s'), bar('nothing', 1)],
      [bar('nothing', 1), watching, pacemaker],
    ],
    note: 'The VIPs stay up on their current nodes. In the measurements, no packet was lost.',
  };
  const back: Course = {
    title: 'Rollback',
    script: 'rollback.sh',
    moments: ['Migrated', 'Paused', 'Handover', 'Rolled back'],
    lanes: [
      ...shown,
      [pacemaker, watching, bar('nothing', 1)],
      ...returning(nodes, (name) => holders.has(name)),
    ],
    note: `You can roll back from every step of the migration. In the measurements, no packet was lost.${exceptionOf(plan)}`,
  };
  return [there, back];
}

/** Returns the lanes for Keepalived during a rollback. Keepalived starts first on the nodes that hold VIPs. */
function returning(nodes: readonly string[], isHolder: (name: string) => boolean): Bar[][] {
  const [first, others] = [nodes.filter(isHolder), nodes.filter((name) => !isHolder(name))];
  if (first.length === 0 || others.length === 0)
    return [[bar('nothing', 1), bar('gap', 1, 'no failover'), keepalived(2, nodes)]];
  return [
    [bar('nothing', 2), keepalived(2, first)],
    [bar('nothing', 1), bar('gap', 2, 'no failover'), keepalived(1, others)],
  ];
}

/** The bar for the phases in which Pacemaker is in maintenance mode. */
const watching = bar('watching', 2, 'Pacemaker in maintenance mode');
const pacemaker = bar('pacemaker', 1, 'Pacemaker');

function keepalived(moments: number, nodes: readonly string[]): Bar {
  return bar('keepalived', moments, `Keepalived on ${inWords(nodes)}`);
}

function bar(kind: Bar['kind'], moments: number, text = ''): Bar {
  return { kind, moments, text };
}

/** Returns the VIPs of each node that holds at least one. */
function addressesByNode({ nodes, instances }: Plan, { groups }: SimulatedStep): Map<string, string[]> {
  const byNode = nodes.map(({ name }) => {
    const held = groups.flatMap(({ group, keepalived }) => (keepalived.nodes.includes(name) ? group : []));
    const own = instances.filter(({ group }) => held.includes(group));
    return [name, own.flatMap(({ addresses }) => addresses.map(({ address }) => address))] as const;
  });
  return new Map(byNode.filter(([, held]) => held.length > 0));
}

/** Returns a sentence about the VIPs that have downtime during a rollback, or an empty string if there are none. */
function exceptionOf({ instances }: Plan): string {
  const some = instances.flatMap(({ addresses }) =>
    addresses.flatMap(({ address, byInterface }) => (byInterface ? address : [])),
  );
  return some.length === 0 ? '' : ` These VIPs are down until Keepalived has started: ${inWords(some)}.`;
}

function inWords(names: readonly string[]): string {
  const more = names.length - mostNamed;
  const shown = more > 0 ? [...names.slice(0, mostNamed - 1), `${more + 1} more`] : names;
  return [shown.slice(0, -1).join(', '), ...shown.slice(-1)].filter((part) => part !== '').join(' and ');
}

/** Shows what is running in each phase of the migration and the rollback. */
export function MigrationView({ subject }: { readonly subject: VerificationSubject }) {
  const courses = useMemo(() => {
    const [start] = simulate(subject, []);
    return start ? migrationOf(subject.plan, start) : [];
  }, [subject]);
  return (
    <section aria-labelledby="migration">
      <h2 id="migration">The migration</h2>
      <div class="sides">
        {courses.map((course) => (
          <CourseTable key={course.script} {...course} />
        ))}
      </div>
    </section>
  );
}

function CourseTable({ title, script, moments, lanes, note }: Course) {
  return (
    <figure>
      <table class="course">
        <caption>
          <strong>{title}</strong> with <code>{script}</code>
        </caption>
        <thead>
          <tr>
            {moments.map((moment) => (
              <th key={moment} scope="col">
                {moment}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {lanes.map((lane, index) => (
            <tr key={index}>
              {lane.map(({ kind, moments: length, text }) => (
                <td key={kind} colSpan={length} class={kind === 'nothing' ? '' : `bar ${kind}`}>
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

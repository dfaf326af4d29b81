import { useMemo, useState } from 'preact/hooks';
import {
  type Change,
  type ClusterEvent,
  changesOf,
  happens,
  isScore,
  type NetworkEvent,
  type Plan,
  type SimulatedGroup,
  type SimulatedStep,
  servicesOf,
  simulate,
  type VerificationSubject,
} from '../index.ts';
import { listNetworkEvents, NetworkButtons } from './network-buttons.tsx';

/** The number of VIPs listed per group. Further VIPs are only counted. */
const shownAddresses = 4;
/** The maximum number of groups in the picture. More would make it too long and too slow. */
const drawnGroups = 30;
/**
 * The buttons that simulate failures normally appear below a node's resource groups. With more groups than this number,
 * the buttons appear above the groups, so that the user does not have to scroll.
 */
const groupsAboveButtons = 3;

interface ClusterPictureProps {
  readonly plan: Plan;
  readonly step: SimulatedStep;
  /** The failures that the user can simulate, each with a button in the cluster picture. By default there are none. */
  readonly changes?: readonly Change[];
  readonly onEvent?: ((event: ClusterEvent) => void) | undefined;
  /** The VIPs to highlight when two configurations are compared, and their label: "new" or "removed". */
  readonly marked?: { readonly addresses: ReadonlySet<string>; readonly as: 'new' | 'removed' } | undefined;
}

/** Draws the nodes side by side, each with its resource groups and with buttons for its checks and links. */
export function ClusterPicture({ plan, step, changes = [], onEvent, marked }: ClusterPictureProps) {
  const drawnInstances = plan.instances.slice(0, drawnGroups);
  const isTall = drawnInstances.length > groupsAboveButtons;
  return (
    <ul class={isTall ? 'nodes tall' : 'nodes'}>
      {plan.nodes.map(({ name }) => {
        const nodeFailures = changes.filter(({ breaks }) => breaks.node === name);
        const isOff = step.conditions.away.has(name);
        const switches = nodeFailures.length > 0 && (
          <div class="switches">
            {nodeFailures.map((change) => (
              <SimulateFailureButton key={JSON.stringify(change.breaks)} {...{ change, step, onEvent }} />
            ))}
          </div>
        );
        // All nodes share the same grid rows: a header, one row per group, and a footer.
        return (
          <li
            key={name}
            class={isOff ? 'node off' : 'node'}
            style={{ gridRow: `span ${drawnInstances.length + 2}` }}
          >
            <div class="node-head">
              <h3>{name}</h3>
              {isTall && switches}
            </div>
            {drawnInstances.map((instance) => (
              <ResourceGroupBox key={instance.group} {...{ plan, instance, node: name, step, marked }} />
            ))}
            <div class="node-foot">
              {plan.instances.length > drawnGroups && (
                <p>and {plan.instances.length - drawnGroups} more groups</p>
              )}
              <ServiceList title="on every node" ids={listClonedServices(plan)} />
              {!isTall && switches}
            </div>
          </li>
        );
      })}
    </ul>
  );
}

type SwitchProps = Pick<ClusterPictureProps, 'step' | 'onEvent'> & { readonly change: Change };

function SimulateFailureButton({ change: { breaks, heals }, step, onEvent }: SwitchProps) {
  const isBroken = !happens(step.conditions, breaks);
  const action = getButtonLabel(isBroken ? heals : breaks);
  return (
    <button
      type="button"
      class={isBroken ? 'broken' : ''}
      disabled={step.network.split !== undefined}
      aria-label={`${action}${'object' in breaks ? ' on' : ''} ${breaks.node}`}
      onClick={() => onEvent?.(isBroken ? heals : breaks)}
    >
      {action}
    </button>
  );
}

/** Returns the label of the button that triggers an event. */
function getButtonLabel(event: ClusterEvent): string {
  if (event.kind === 'writes') return `Write ${event.value} to ${event.object.name}`;
  if (!('object' in event)) return event.kind === 'returns' ? 'Switch on' : 'Switch off';
  const { kind, name } = event.object;
  const fails = event.kind === 'fails';
  if (kind === 'script') return `${fails ? 'Fail' : 'Repair'} ${name}`;
  if (kind === 'process') return `${fails ? 'Stop' : 'Start'} ${name}`;
  return `${fails ? 'Cut' : 'Connect'} ${name}`;
}

type SlotProps = Pick<ClusterPictureProps, 'plan' | 'step' | 'marked'> & {
  readonly instance: Plan['instances'][number];
  readonly node: string;
};

/** Draws one group on one node. The box is filled if the group runs on that node. */
function ResourceGroupBox({ plan, instance, node, step, marked }: SlotProps) {
  const followed = plan.followed?.find(({ group }) => group === instance.group);
  if (followed)
    return (
      <div class="slot">
        <strong>{instance.group}</strong> runs where {followed.resource} is promoted
      </div>
    );
  const simulatedGroup = step.groups.find(({ group }) => group === instance.group);
  // Draw an empty cell if the resource group cannot run on this node. The cell keeps the rows of all nodes aligned.
  if (!simulatedGroup || !instance.nodes.some((candidate) => candidate.node === node)) return <div />;
  const { keepalived, pacemaker } = simulatedGroup;
  const [before, after] = [keepalived.nodes.includes(node), pacemaker.nodes.includes(node)];
  const isHere = before || after;
  const differenceLabel = before === after ? '' : before ? 'only with Keepalived' : 'only with Pacemaker';
  // Where both products run the group, the box shows the state with Pacemaker.
  const isSplit = isHere && (after ? pacemaker : keepalived).nodes.length > 1;
  const label = [isSplit ? 'split brain' : '', differenceLabel].filter((part) => part !== '').join(', ');
  const more = instance.addresses.length - shownAddresses;
  const isMarked = ({ address }: { readonly address: string }) => marked?.addresses.has(address) ?? false;
  const shown = [...instance.addresses].sort((a, b) => Number(isMarked(b)) - Number(isMarked(a)));
  return (
    <div class={isHere ? `slot ${isSplit ? 'split' : `here ${differenceLabel && 'differs'}`}` : 'slot'}>
      <strong>{instance.group}</strong> {label && <em>{label}</em>}
      {isHere &&
        shown.slice(0, shownAddresses).map((address) => (
          <div key={`${address.resource} ${address.address}`} class={isMarked(address) ? marked?.as : ''}>
            {address.address}/{address.prefixLength} {isMarked(address) && <em>{marked?.as}</em>}
          </div>
        ))}
      {isHere && more > 0 && <div>and {more} more</div>}
      {isHere && <ServiceList title="moves with the VIPs" ids={listServicesInGroup(plan, instance.group)} />}
      <small>
        {step.conditions.away.has(node) ? (
          'down'
        ) : (
          <>
            {formatPriorityOrScoreLabel('Keepalived', 'priority', keepalived.scores.get(node))}
            <br />
            {formatPriorityOrScoreLabel('Pacemaker', 'score', pacemaker.scores.get(node))}
          </>
        )}
      </small>
    </div>
  );
}

function formatPriorityOrScoreLabel(
  product: string,
  quantity: string,
  score = 'does not use this node',
): string {
  return `${product}${isScore(score) ? ` ${quantity}:` : ''} ${score}`;
}

function listServiceIds(plan: Plan): string[] {
  return servicesOf(plan).map(({ id }) => id);
}

function listClonedServices(plan: Plan): string[] {
  const cloned = new Set(
    plan.resources.flatMap((resource) => (resource.kind === 'clone' ? resource.of : [])),
  );
  return listServiceIds(plan).filter((id) => cloned.has(id));
}

function listServicesInGroup(plan: Plan, group: string): string[] {
  const members = plan.resources.flatMap((resource) =>
    resource.kind === 'group' && resource.id === group ? resource.members : [],
  );
  return listServiceIds(plan).filter((id) => members.includes(id));
}

function ServiceList({ title, ids }: { readonly title: string; readonly ids: readonly string[] }) {
  return ids.length > 0 ? (
    <small>
      {title}: {ids.join(', ')}
    </small>
  ) : null;
}

interface ClusterViewProps {
  readonly subject: VerificationSubject;
  /**
   * True if the cluster picture is out of date. While the user's files have an error, the picture keeps showing the
   * last successful translation.
   */
  readonly isOld: boolean;
  /** The names of the peers whose keepalived.conf was not given, and whose settings are therefore assumed. */
  readonly missing: readonly string[];
}

/**
 * An interactive picture of the cluster. The user can fail nodes, checks and links, and sees how Keepalived and
 * Pacemaker react.
 */
export function ClusterView({ subject, isOld, missing }: ClusterViewProps) {
  const [chosenEvents, setEvents] = useState<readonly (ClusterEvent | NetworkEvent)[]>([]);
  const changes = useMemo(() => deduplicateSimulatedFailures(changesOf(subject.elections)), [subject]);
  const steps = useMemo(() => {
    // Drop the simulated failures of nodes, checks and devices that no longer exist. The user may have removed them by
    // editing a configuration file.
    const validEvents = new Set(
      [...changes.flatMap(({ breaks, heals }) => [breaks, heals]), ...listNetworkEvents(subject.plan)].map(
        (event) => JSON.stringify(event),
      ),
    );
    const simulatedSteps = simulate(
      subject,
      chosenEvents.filter((event) => validEvents.has(JSON.stringify(event))),
    );
    const following = new Set(subject.plan.followed?.map(({ group }) => group));
    return simulatedSteps.map((step) => ({
      ...step,
      groups: step.groups.filter(({ group }) => !following.has(group)),
    }));
  }, [subject, changes, chosenEvents]);
  const [step, ...earlier] = [...steps].reverse();
  if (!step) return null;
  const events = earlier.slice(0, -1);
  const addEvent = (event: ClusterEvent | NetworkEvent) => setEvents([...chosenEvents, event]);
  return (
    <section aria-labelledby="cluster">
      <h2 id="cluster">The cluster</h2>
      <p class="hint">
        {isOld
          ? 'This is the last configuration without an error.'
          : 'Simulate a failure, and see where the virtual IP addresses (VIPs) move.'}
        {missing.length > 0 &&
          ` The configuration of ${missing.join(' and ')} is only assumed. Add the real file for an exact result.`}
      </p>
      <ClusterPicture plan={subject.plan} step={step} changes={changes} onEvent={addEvent} />
      <NetworkButtons plan={subject.plan} network={step.network} onEvent={addEvent} />
      <div aria-live="polite">{step.event !== undefined && <EventSummary step={step} />}</div>
      {events.length > 0 && (
        <details>
          <summary>Earlier events ({events.length})</summary>
          {events.map((event, index) => (
            <EventSummary key={events.length - index} step={event} />
          ))}
        </details>
      )}
      {step.event !== undefined && (
        <button type="button" onClick={() => setEvents([])}>
          Repair everything
        </button>
      )}
    </section>
  );
}

/**
 * Reduces the list of simulated failures to one for each check on each node, because every failure becomes a button.
 * Without this, a track_file would get several buttons, one for each value that can be written to the file.
 */
function deduplicateSimulatedFailures(failures: readonly Change[]): Change[] {
  const failuresByTarget = new Map<string, Change>();
  for (const failure of failures) {
    const { breaks } = failure;
    const targetKey = JSON.stringify([breaks.node, 'object' in breaks && breaks.object]);
    if (!failuresByTarget.has(targetKey) || (breaks.kind === 'writes' && breaks.value === 20))
      failuresByTarget.set(targetKey, failure);
  }
  return [...failuresByTarget.values()];
}

const shownGroups = 5;

function EventSummary({ step }: { readonly step: SimulatedStep }) {
  const moved = step.groups.filter(({ keepalived, pacemaker }) => !keepalived.isKept || !pacemaker.isKept);
  const described = moved.length > 0 ? moved : step.groups.slice(0, 1);
  return (
    <div class="event">
      <strong>{step.event}</strong>
      {described.slice(0, shownGroups).map((group) => (
        <FailoverComparison key={group.group} {...group} />
      ))}
      {step.reasons.length > 0 && <p>{step.reasons.join(' ')}</p>}
      {step.faults.map(({ summary, detail, help }) => (
        <p key={summary}>
          {detail} {help && `To fix this: ${help}.`}
        </p>
      ))}
      {described.length > shownGroups && <p>and {described.length - shownGroups} more groups</p>}
    </div>
  );
}

function FailoverComparison({ group, keepalived, pacemaker, announcedBy }: SimulatedGroup) {
  return (
    <dl>
      <dt>{group}</dt>
      <dd>Keepalived {keepalived.sentence}.</dd>
      <dd>Pacemaker {pacemaker.sentence}.</dd>
      {announcedBy && (
        <dd class="differs">
          Keepalived and Pacemaker differ here
          {announcedBy.length > 0 ? `: see ${announcedBy.join(' and ')}` : ''}.
        </dd>
      )}
    </dl>
  );
}

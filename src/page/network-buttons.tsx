import { listDeviceKinds, type Network, type NetworkEvent, type Plan } from '../index.ts';

/** A failure of the network, with the labels of its button before and after a click. */
interface NetworkSwitch {
  readonly breaks: NetworkEvent;
  readonly heals: NetworkEvent;
  readonly labels: readonly [breaks: string, heals: string];
}

function listNetworkSwitches(plan: Plan): NetworkSwitch[] {
  const names = plan.nodes.map(({ name }) => name);
  const split = (label: string, nodes: readonly string[], losesQuorumDevice = false): NetworkSwitch => ({
    breaks: { kind: 'splits', nodes, losesQuorumDevice },
    heals: { kind: 'joins' },
    labels: [label, 'Restore contact'],
  });
  const isPair = names.length === 2;
  const canSplitInHalves = names.length % 2 === 0;
  // In a pair without a quorum device, isolating a node is the same as separating the two.
  const isolated = names.length > 2 || plan.cluster.quorumDevice ? names : [];
  const halves = split(isPair ? 'Separate the nodes' : 'Split into halves', names.slice(0, names.length / 2));
  return [
    ...(canSplitInHalves ? [halves] : []),
    ...isolated.map((name) => split(`Isolate ${name}`, [name], plan.cluster.quorumDevice !== undefined)),
    ...listDeviceKinds(plan).map(
      (device): NetworkSwitch => ({
        breaks: { kind: 'loses-device', device },
        heals: { kind: 'regains-device', device },
        labels: [`Disconnect the ${device} device`, `Connect the ${device} device`],
      }),
    ),
  ];
}

/** Lists all events that the buttons of `NetworkButtons` can trigger. */
export function listNetworkEvents(plan: Plan): NetworkEvent[] {
  return listNetworkSwitches(plan).flatMap(({ breaks, heals }) => [breaks, heals]);
}

interface NetworkButtonsProps {
  readonly plan: Plan;
  readonly network: Network;
  readonly onEvent: (event: NetworkEvent) => void;
}

/** The buttons that cut the network between the nodes, or to a device. During a split, only its repair is offered. */
export function NetworkButtons({ plan, network, onEvent }: NetworkButtonsProps) {
  return (
    <div class="row switches">
      {listNetworkSwitches(plan).map(({ breaks, heals, labels }) => {
        const isThisSplit = JSON.stringify(breaks) === JSON.stringify(network.split);
        const isBroken = 'device' in breaks ? network.unreachable.includes(breaks.device) : isThisSplit;
        return (
          <button
            key={labels[0]}
            type="button"
            class={isBroken ? 'broken' : ''}
            disabled={network.split !== undefined && !isThisSplit}
            onClick={() => onEvent(isBroken ? heals : breaks)}
          >
            {labels[isBroken ? 1 : 0]}
          </button>
        );
      })}
    </div>
  );
}

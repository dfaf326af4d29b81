// An update does not run the commands that create the cluster. This file derives the commands that migrate.sh runs in
// their place, in templates/scripts/cluster/cluster.sh, migrate/change.sh and quorum-device.

import { countCorosyncLinks } from '../emit/commands/commands.ts';
import type { Command, Plan } from '../plan/plan.ts';

export type UpdateCommand = Pick<Command, 'argv' | 'why'>;

/** Returns the commands for Corosync that an update runs before and after it changes the resources. */
export function listCommandsThatUpdateCorosync(
  before: Plan,
  after: Plan,
): Readonly<Record<'first' | 'last', UpdateCommand[]>> {
  const losesDevice = before.cluster.quorumDevice && !after.cluster.quorumDevice;
  return {
    first: [...listAddedNodes(before, after), ...updateTimers(before, after), ...updateDevice(before, after)],
    last: [
      ...listNodesOnlyIn(before, after).map(({ name }) => ({
        argv: ['pcs', 'cluster', 'node', 'remove', name],
        why: `${name} leaves the cluster`,
      })),
      ...(losesDevice ? [deviceRemoval] : []),
    ],
  };
}

const deviceRemoval: UpdateCommand = {
  argv: ['pcs', 'quorum', 'device', 'remove'],
  why: 'the cluster stops using its quorum device',
};

const listNodesOnlyIn = (plan: Plan, other: Plan): Plan['nodes'] =>
  plan.nodes.filter(({ name }) => other.nodes.every((node) => node.name !== name));

const findCommand = ({ commands }: Plan, start: string): Command | undefined =>
  commands.find(({ argv }) => argv.join(' ').startsWith(`${start} `));

function listAddedNodes(before: Plan, after: Plan): UpdateCommand[] {
  return listNodesOnlyIn(after, before).flatMap(({ name, addresses }) => {
    const links = addresses.slice(0, countCorosyncLinks(after.nodes)).map((address) => `addr=${address}`);
    const why = `${name} joins the cluster${links.length > 0 ? '' : '; migrate.sh looks up its address, and adds addr='}`;
    return [
      { argv: ['pcs', 'host', 'auth', name, ...links.slice(0, 1), '-u', 'hacluster'], why },
      { argv: ['pcs', 'cluster', 'node', 'add', name, ...links, '--start', '--enable', '--wait=60'], why },
    ];
  });
}

function updateTimers(before: Plan, after: Plan): UpdateCommand[] {
  const [old, setup] = [before, after].map((plan) => findCommand(plan, 'pcs cluster setup'));
  if (!old || !setup) return [];
  const options = setup.argv.slice(setup.argv.lastIndexOf('totem')).filter((word) => word.includes('='));
  if (options.every((option) => old.argv.includes(option))) return [];
  return [
    { argv: ['pcs', 'cluster', 'config', 'update', 'totem', ...options], why: setup.why },
    { argv: ['pcs', 'cluster', 'reload', 'corosync'], why: setup.why },
  ];
}

function updateDevice(before: Plan, after: Plan): UpdateCommand[] {
  const [old, add] = [before, after].map((plan) => findCommand(plan, 'pcs quorum device add'));
  const host = after.cluster.quorumDevice?.host;
  if (!add) return [];
  if (host !== before.cluster.quorumDevice?.host)
    return [findCommand(after, `pcs host auth ${host} -u`) ?? [], old ? deviceRemoval : [], add].flat();
  if (add.argv.every((word) => old?.argv.includes(word))) return [];
  // An update does not name the model.
  const argv = add.argv.flatMap((word) => (word === 'net' ? [] : word === 'add' ? 'update' : word));
  return [{ argv, why: add.why }];
}

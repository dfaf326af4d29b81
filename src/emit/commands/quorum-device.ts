import type { PlanBody, QuorumDevice } from '../../plan/plan.ts';
import { formatNameValueArguments, formatOptionalClause, type ScriptCommand, type Values } from './words.ts';

/**
 * Returns the settings of the sections `device`, `net` and `heuristics` in corosync.conf. `heuristics` is empty if the
 * plan has none.
 */
export function listQuorumDeviceOptions(
  { host, algorithm, timeoutMs, syncTimeoutMs, tieBreaker, heuristics }: QuorumDevice,
  nodes: PlanBody['nodes'],
): Readonly<Record<'generic' | 'model' | 'heuristics', Values>> {
  const commands = Object.entries(heuristics).map(([name, command]) => [`exec_${name}`, command]);
  return {
    generic: { timeout: `${timeoutMs}`, sync_timeout: `${syncTimeoutMs}` },
    model: { host, algorithm, tie_breaker: formatTieBreaker(tieBreaker, nodes) },
    heuristics: commands.length === 0 ? {} : { mode: 'sync', ...Object.fromEntries(commands) },
  };
}

/**
 * `pcs cluster setup` numbers the nodes from 1 in the order of the plan. pcs refuses to remove a node whose ID is the tie
 * breaker, so the ID is used only for a node that is neither the first nor the last.
 */
function formatTieBreaker(node: string, nodes: PlanBody['nodes']): string {
  const id = nodes.findIndex(({ name }) => name === node) + 1;
  return id === 1 ? 'lowest' : id === nodes.length ? 'highest' : `${id}`;
}

/** Returns the commands that register the cluster with its quorum device, or none if the plan has no device. */
export function buildQuorumDeviceCommands({ cluster: { quorumDevice }, nodes }: PlanBody): ScriptCommand[] {
  if (!quorumDevice) return [];
  const { generic, model, heuristics } = listQuorumDeviceOptions(quorumDevice, nodes);
  const { why, from } = quorumDevice.origin;
  return [
    {
      step: 'cluster',
      subject: 'quorum-device',
      words: ['pcs', 'host', 'auth', quorumDevice.host, '-u', 'hacluster'],
      why: 'pcs logs in to the quorum device, which must sign the certificate of this cluster',
      from: [],
    },
    {
      step: 'cluster',
      subject: 'quorum-device',
      words: [
        ...['pcs', 'quorum', 'device', 'add', ...formatNameValueArguments(generic)],
        ...['model', 'net', ...formatNameValueArguments(model)],
        ...formatOptionalClause('heuristics', heuristics),
      ],
      why,
      from,
    },
  ];
}

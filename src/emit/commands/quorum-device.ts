import type { PlanBody, QuorumDevice } from '../../plan/plan.ts';
import type { ScriptCommand } from './words.ts';

type Options = Readonly<Record<string, string>>;

/**
 * Returns the settings of the sections `device`, `net` and `heuristics` in corosync.conf. `heuristics` is empty if the
 * plan has none. The tie breaker is a node ID, and `pcs cluster setup` numbers the nodes from 1 in the order of the plan.
 */
export function listQuorumDeviceOptions(
  { host, algorithm, timeoutMs, syncTimeoutMs, tieBreaker, heuristics }: QuorumDevice,
  nodes: PlanBody['nodes'],
): Readonly<Record<'generic' | 'model' | 'heuristics', Options>> {
  const commands = Object.entries(heuristics).map(([name, command]) => [`exec_${name}`, command]);
  return {
    generic: { timeout: `${timeoutMs}`, sync_timeout: `${syncTimeoutMs}` },
    model: { host, algorithm, tie_breaker: `${nodes.findIndex(({ name }) => name === tieBreaker) + 1}` },
    heuristics: commands.length === 0 ? {} : { mode: 'sync', ...Object.fromEntries(commands) },
  };
}

/** Returns the commands that register the cluster with its quorum device, or none if the plan has no device. */
export function buildQuorumDeviceCommands({ cluster: { quorumDevice }, nodes }: PlanBody): ScriptCommand[] {
  if (!quorumDevice) return [];
  const { generic, model, heuristics } = listQuorumDeviceOptions(quorumDevice, nodes);
  const format = (start: readonly string[], options: Options) =>
    Object.keys(options).length === 0
      ? []
      : [...start, ...Object.entries(options).map(([name, value]) => `${name}=${value}`)];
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
        ...format(['pcs', 'quorum', 'device', 'add'], generic),
        ...format(['model', 'net'], model),
        ...format(['heuristics'], heuristics),
      ],
      why,
      from,
    },
  ];
}

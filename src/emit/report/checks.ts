import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { runsStandbyCommand } from '../../keepalived/scripts/line-edits.ts';
import { hideFalseUser } from '../../keepalived/shown-arguments.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { isPartOfLinkWait } from '../../plan/returning-link.ts';
import { createCommandMasker } from '../masked-commands.ts';

/**
 * Maps each health check agent to a function that describes what the agent checks, such as `link of eth0`. The function
 * gets the parameters of the resource, and its result appears in MIGRATION.md.
 */
const checkDescribersByAgent: Readonly<Record<string, (attributes: Primitive['attributes']) => string>> = {
  'ocf:kp2pcm:track': ({ interface: link, ...script }) =>
    link === undefined ? describeTrackScript(script) : `link of ${link}`,
  'ocf:kp2pcm:track-script': describeTrackScript,
  'ocf:heartbeat:ethmonitor': ({ interface: link = '' }) => `link of ${link}`,
  'ocf:kp2pcm:preempt-delay': ({ delay = '0' }) =>
    delay === '0'
      ? 'node startup (no delay)'
      : `whether ${delay} s have passed since startup or since the last FAULT`,
  'ocf:kp2pcm:track-file': ({ file = '' }) => `the number in ${file}`,
  'ocf:kp2pcm:track-process': ({ process = '', quorum, quorum_max: most }) =>
    [
      `processes named ${process}`,
      ...(quorum ? [`at least ${quorum}`] : []),
      ...(most ? [`at most ${most}`] : []),
    ].join(', '),
  'ocf:pacemaker:ping': ({ host_list: hosts = '' }) => `ping of ${hosts}`,
};

function describeTrackScript({ command = '', user }: Primitive['attributes']): string {
  return `${command}${user === undefined ? '' : ` (as ${user})`}`;
}

/**
 * Returns one table row for each health check of the plan. A health check is a resource that sets a node attribute, and
 * its effects are the location rules that read that attribute.
 */
export function buildHealthCheckTableRows({
  resources,
  constraints,
  roleChecks = [],
  warnings = [],
  maskedWords = [],
}: Pick<Plan, 'resources' | 'constraints' | 'roleChecks' | 'warnings' | 'maskedWords'>) {
  const mask = createCommandMasker({ maskedWords });
  const doubt = warnings.some(({ code }) => code === 'KP734') ? 'unless it cannot run (KP734), it ' : '';
  const rules = groupByKey(
    constraints
      .filter((constraint) => !isPartOfLinkWait(constraint))
      .filter((constraint) => constraint.kind === 'rule' || constraint.kind === 'score-attribute'),
    ({ attribute }) => attribute,
  );
  return resources.flatMap((resource) => {
    const describeCheck =
      resource.kind === 'primitive' && getOwnProperty(checkDescribersByAgent, resource.agent);
    if (!describeCheck) return [];
    const { id, attributes } = resource;
    const checkRules = rules.get(attributes['name'] ?? '') ?? [];
    const effects = checkRules.map(
      ({ resource: group, node, origin }) =>
        `${group}${node === undefined ? '' : ` on ${node}`}: ${origin.why}`,
    );
    if (runsStandbyCommand([attributes['command'] ?? '']))
      effects.push(
        `${doubt}puts the node on standby where it stopped Keepalived, until pcs node unstandby or a reboot`,
      );
    const role = roleChecks.find(({ attribute }) => attribute === attributes['name']);
    if (role)
      effects.push(
        `by design, it succeeds on ${role.succeedsOn === 'one-node' ? 'only one node' : 'only some nodes'}`,
      );
    const { command = '', process = '', user } = attributes;
    const shown = {
      command: mask(command),
      process: mask(process),
      ...(user && { user: hideFalseUser(user) }),
    };
    return {
      id,
      what: describeCheck({ ...attributes, ...shown }),
      /** This has the hidden arguments too, and only serves to compare two checks. */
      exactly: describeCheck(attributes),
      timing: describeCheckTiming(resource),
      effects: [...new Set(effects)],
    };
  });
}

function describeCheckTiming({ agent, operations, attributes }: Primitive): string {
  const monitor = operations.find(({ name }) => name === 'monitor');
  const formatThreshold = (name: string, times = '1') => (times === '1' ? '' : `, ${name} ${times}`);
  const { interval, command, fall, rise } = attributes;
  const mayUseWatcher = agent === 'ocf:kp2pcm:track';
  // Detect a link check that is driven by events from kp2pcm's watcher daemon. Pacemaker's monitor operation is then
  // only a safety net, which is why it runs as rarely as every 30 s.
  if (mayUseWatcher && command === undefined && monitor?.options['interval'] === '30s')
    return 'on every change';
  const every = interval === undefined || !mayUseWatcher ? monitor?.options['interval'] : `${interval}s`;
  return `every ${every ?? '?'}${formatThreshold('fall', fall)}${formatThreshold('rise', rise)}`;
}

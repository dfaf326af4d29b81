import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { type Contribution, fatesOf, globalLines, originOf, type RuleFate } from '../contribution.ts';
import { clonedOn, primitive } from '../elements.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { joinArguments } from '../script-arguments.ts';
import { accountWords, fifosOf } from './notify-owners.ts';

const name = 'notify-fifo';

export const notifyFifo: Rule = {
  name,
  sentence: 'a FIFO for state changes, and the script that reads it, become a cloned agent',
  apply(context) {
    const { configurations } = context.cluster;
    const fifos = configurations.flatMap(configuredFifos);
    // Nodes that configure a FIFO alike share an agent.
    const variants = groupedBy(fifos, ({ attributes }) => JSON.stringify(attributes));
    return [
      ...[...variants.values()].map((variant) => build(variant, context)),
      { fates: configurations.flatMap(otherFates) },
    ];
  },
};

type ConfiguredFifo = ReturnType<typeof configuredFifos>[number];

function configuredFifos(configuration: NodeConfiguration) {
  return fifosOf(configuration).map(({ path, user, script }) => {
    const attributes = {
      path: joinArguments([path]),
      owner: joinArguments(accountWords(user)),
      script: joinArguments(script?.argv ?? []),
      script_user: joinArguments(accountWords(script?.user)),
    };
    const given = Object.entries(attributes).filter(([, value]) => value !== '');
    return { attributes: Object.fromEntries(given), path, configuration };
  });
}

function build(
  variant: readonly [ConfiguredFifo, ...ConfiguredFifo[]],
  { cluster, ids }: RuleContext,
): Contribution {
  const [{ attributes, path }] = variant;
  const id = ids.take(`fifo-${path.replace(/^.*\//, '')}`);
  const lines = variant.flatMap(({ configuration }) => linesOf(configuration));
  const origin = originOf(name, 'equivalent', `creates the FIFO ${path} and starts its reader`, lines);
  const agent = primitive({ id, agent: 'ocf:kp2pcm:fifo', attributes, origin });
  // A peer whose configuration is not known runs it too.
  const unknown = cluster.nodes.filter(({ file }) => file === undefined).map((node) => node.name);
  const having = [...unknown, ...variant.map(({ configuration }) => configuration.node)];
  const reason = `The agent ${id} creates the FIFO, keeps it open and starts the script; the agents of the instances write the lines.`;
  return {
    ...clonedOn(agent, having, cluster, (node) => `${node} does not configure ${path} like this`),
    fates: fatesOf(lines, 'equivalent', reason),
  };
}

/** All lines that configure the FIFOs of a node. */
function linesOf(configuration: NodeConfiguration) {
  const keywords = ['notify_fifo', 'notify_fifo_script', 'vrrp_notify_fifo', 'vrrp_notify_fifo_script'];
  return globalLines(configuration, ...keywords);
}

/** Fates of lines about changed priorities, and of lines without effect because there is no FIFO. */
function otherFates(configuration: NodeConfiguration): RuleFate[] {
  const keywords = ['vrrp_notify_priority_changes', 'notify_priority_changes'];
  const owners = [...configuration.instances, ...configuration.syncGroups];
  const changes = [
    ...globalLines(configuration, ...keywords),
    ...owners.flatMap(({ directive }) => childrenNamed(directive, ...keywords)),
  ];
  if (fifosOf(configuration).length > 0) {
    const how = 'The agent of the instance writes such a line within five seconds of the change.';
    return fatesOf(changes, 'equivalent', how);
  }
  return [
    ...fatesOf(linesOf(configuration), 'not-needed', 'Without a FIFO, Keepalived never started the script.'),
    ...fatesOf(changes, 'not-needed', 'There is no FIFO to which changed priorities would be written.'),
  ];
}

import type { Span } from '../../grammar/source/diagnostic.ts';
import { type FenceKind, fenceKinds } from './choices.ts';
import { parameters } from './parameters.ts';
import {
  byKind,
  byName,
  choice,
  entries,
  type Located,
  list,
  located,
  made,
  mapping,
  named,
  needed,
  nodeName,
  oneOrMore,
  optional,
  optionalList,
  type Read,
  resourceName,
  type Shape,
  text,
  time,
} from './shape.ts';

export type CompanionFencing =
  | { readonly kind: 'none'; readonly at: Span }
  | {
      readonly kind: 'devices';
      readonly at: Span;
      readonly devices: readonly FenceDevice[];
      readonly levels: readonly FenceLevels[];
    };

export type FenceDevice = { readonly name: Located<string> } & Read<typeof device>;

/** A node that a device can fence. `plug` is the node's name on the device, if that differs from the node name. */
export interface FencedNode {
  readonly node: Located<string>;
  readonly plug?: string;
}

/** The fencing levels of one node. All devices of a level must succeed for that level to succeed. */
export interface FenceLevels {
  readonly node: Located<string>;
  readonly levels: readonly (readonly Located<string>[])[];
}

/**
 * A plug name must not contain spaces, semicolons or colons, because Pacemaker splits its host lists at these
 * characters.
 */
const plug = text({
  takes: 'a name without spaces, `;`, `:` and `\\`',
  pattern: /^[^\s;:\\]+$/,
  numbers: true,
});

const fencedNodes = byKind<readonly FencedNode[]>({
  ...oneOrMore(made(located(text(nodeName)), (node): FencedNode => ({ node }))),
  mapping: entries(nodeName, plug, (node, name) => ({ node, plug: name })),
});

const device = mapping(
  {
    kind: optional(choice(Object.keys(fenceKinds) as FenceKind[]), 'A common kind of device.'),
    agent: optional(
      located(text({ takes: 'the name of a fence agent', pattern: /^[A-Za-z0-9_][A-Za-z0-9_/:-]*$/ })),
      'The name of any other fence agent, such as `fence_apc_snmp`.',
    ),
    nodes: needed(
      fencedNodes,
      'The node or list of nodes that the device can fence. If the device uses other names, such as plug numbers or VM names, map each node to its name on the device.',
    ),
    parameters: optionalList(
      parameters,
      "The agent's parameters. Give a password as a reference to a secret.",
    ),
    delay: optional(
      located(time),
      'How long this device waits before it fences. If two nodes lose contact, the node whose device has the delay keeps running.',
    ),
    monitor: optional(time, 'How often the cluster checks whether the device responds. The default is 60s.'),
  },
  { oneOf: [['kind', 'agent']] },
);

const level = byKind(oneOrMore(located(text(resourceName))));

const levels = entries(nodeName, list(level), (node, all): FenceLevels => ({ node, levels: all }));

const settings = mapping({
  devices: needed(
    byName(resourceName, named('device', 'A fence device', device)),
    'The fence devices. Each key is a name of your choice.',
  ),
  levels: optionalList(
    levels,
    'The devices to try for each node, in order. All devices in a nested list must succeed.',
  ),
});

/** The shape of the `fencing` key, which is either `none` or a mapping with the fence devices. */
export const fencing: Shape<CompanionFencing> = byKind<CompanionFencing>({
  scalar: made(choice(['none']), (_, { at }) => ({ kind: 'none', at })),
  mapping: made(named('fencing', 'Fencing', settings), (read, { at }) => ({
    kind: 'devices',
    at,
    ...read,
  })),
});

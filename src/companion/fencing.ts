import type { Span } from '../../grammar/source/diagnostic.ts';
import { type FenceKind, fenceKinds } from './choices.ts';
import { parameters } from './parameters.ts';
import {
  acceptSingleItemOrList,
  chooseValidatorByYamlType,
  createDictionaryValidator,
  createEnumValidator,
  createListValidator,
  createStringValidator,
  createValidatorForMappingWithFixedKeys,
  createValidatorForObjectsKeyedByName,
  defineNamedJsonSchema,
  defineOptionalYamlKey,
  defineOptionalYamlListKey,
  defineRequiredYamlKey,
  type Located,
  mapValidatorResult,
  nodeName,
  resourceName,
  time,
  type Validator,
  type ValidatorResult,
  wrapValidatorToRecordSourcePosition,
} from './shape.ts';

export type CompanionFencing =
  | { readonly kind: 'none' | 'watchdog'; readonly at: Span }
  | {
      readonly kind: 'devices';
      readonly at: Span;
      readonly devices: readonly FenceDevice[];
      readonly levels: readonly FenceLevels[];
    };

export type FenceDevice = { readonly name: Located<string> } & ValidatorResult<typeof device>;

/**
 * A node that a fencing device can fence. `plug` is the name by which the device knows the node, if that differs from
 * the node name.
 */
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
 * Validates the name by which a fencing device knows a node. The name must not contain spaces, semicolons or colons,
 * because Pacemaker splits pcmk_host_map at these characters.
 */
const plug = createStringValidator({
  takes: 'a name without spaces, `;`, `:` and `\\`',
  pattern: /^[^\s;:\\]+$/,
  numbers: true,
});

const fencedNodes = chooseValidatorByYamlType<readonly FencedNode[]>({
  ...acceptSingleItemOrList(
    mapValidatorResult(
      wrapValidatorToRecordSourcePosition(createStringValidator(nodeName)),
      (node): FencedNode => ({ node }),
    ),
  ),
  mapping: createDictionaryValidator(nodeName, plug, (node, name) => ({ node, plug: name })),
});

const device = createValidatorForMappingWithFixedKeys(
  {
    kind: defineOptionalYamlKey(
      createEnumValidator(Object.keys(fenceKinds) as FenceKind[]),
      'A common kind of device.',
    ),
    agent: defineOptionalYamlKey(
      wrapValidatorToRecordSourcePosition(
        createStringValidator({
          takes: 'the name of a fence agent',
          pattern: /^[A-Za-z0-9_][A-Za-z0-9_/:-]*$/,
        }),
      ),
      'The name of any other fence agent, such as `fence_apc_snmp`.',
    ),
    nodes: defineRequiredYamlKey(
      fencedNodes,
      'The node or list of nodes that the device can fence. If the device uses other names, ' +
        'such as plug numbers or VM names, map each node to its name on the device.',
    ),
    parameters: defineOptionalYamlListKey(
      parameters,
      "The agent's parameters. Give a password as a reference to a secret.",
    ),
    delay: defineOptionalYamlKey(
      wrapValidatorToRecordSourcePosition(time),
      'How long this device waits before it fences. If two nodes lose contact, the node whose device has the delay keeps running.',
    ),
    monitor: defineOptionalYamlKey(
      time,
      'How often the cluster checks whether the device responds. The default is 60s.',
    ),
  },
  { oneOf: [['kind', 'agent']] },
);

const level = chooseValidatorByYamlType(
  acceptSingleItemOrList(wrapValidatorToRecordSourcePosition(createStringValidator(resourceName))),
);

const levels = createDictionaryValidator(
  nodeName,
  createListValidator(level),
  (node, all): FenceLevels => ({ node, levels: all }),
);

const settings = createValidatorForMappingWithFixedKeys({
  devices: defineRequiredYamlKey(
    createValidatorForObjectsKeyedByName(
      resourceName,
      defineNamedJsonSchema('device', 'A fencing device', device),
    ),
    'The fencing devices. Each key is a name of your choice.',
  ),
  levels: defineOptionalYamlListKey(
    levels,
    'The devices to try for each node, in order. All devices in a nested list must succeed.',
  ),
});

/** The schema of the `fencing` key of kp2pcm.yaml, which is `none`, `watchdog` or a mapping with the fencing devices. */
export const fencing: Validator<CompanionFencing> = chooseValidatorByYamlType<CompanionFencing>({
  scalar: mapValidatorResult(createEnumValidator(['none', 'watchdog'] as const), (kind, { at }) => ({
    kind,
    at,
  })),
  mapping: mapValidatorResult(defineNamedJsonSchema('fencing', 'Fencing', settings), (read, { at }) => ({
    kind: 'devices',
    at,
    ...read,
  })),
});

import { metaAttributes, parameters } from './parameters.ts';
import { operation } from './services.ts';
import {
  createEnumValidator,
  createIntegerValidator,
  createStringValidator,
  createValidatorForMappingWithFixedKeys,
  createValidatorForObjectsKeyedByName,
  defineNamedJsonSchema,
  defineNamedMapping,
  defineOptionalYamlKey,
  defineOptionalYamlListKey,
  defineRequiredYamlKey,
  type Located,
  resourceName,
  type Validator,
  type ValidatorResult,
  wrapValidatorToRecordSourcePosition,
} from './shape.ts';

/** An entry under `replicated` in kp2pcm.yaml: data that has a copy on each node, of which one is the primary. */
export type ReplicatedResource = { readonly name: Located<string> } & ValidatorResult<typeof resource>;

const operations = defineNamedMapping('replicatedOperations', 'The operations of a replicated resource', {
  'monitor-primary': defineOptionalYamlKey(
    operation,
    'The monitor of the primary. It runs every 5 s by default.',
  ),
  'monitor-replica': defineOptionalYamlKey(
    operation,
    'The monitor of a replica. It runs every 6 s by default. Pacemaker needs different intervals for the two monitors.',
  ),
  start: defineOptionalYamlKey(operation, 'The start operation, which starts a replica.'),
  stop: defineOptionalYamlKey(operation, 'The stop operation.'),
  promote: defineOptionalYamlKey(operation, 'The operation that makes a replica the primary.'),
  demote: defineOptionalYamlKey(operation, 'The operation that makes the primary a replica.'),
  notify: defineOptionalYamlKey(operation, 'The operation that informs each copy of a change of roles.'),
});

const resource = createValidatorForMappingWithFixedKeys({
  agent: defineRequiredYamlKey(
    wrapValidatorToRecordSourcePosition(
      createStringValidator({
        takes: 'an OCF agent that can promote, such as ocf:linbit:drbd',
        pattern: /^ocf:(?!kp2pcm:)[A-Za-z0-9_][A-Za-z0-9_.-]*:[A-Za-z0-9_][A-Za-z0-9_.-]*$/,
      }),
    ),
    'The resource agent. migrate.sh and check.sh know `ocf:linbit:drbd`, `ocf:heartbeat:pgsqlms` and `ocf:heartbeat:redis`. ' +
      'Any other promotable agent is accepted, but its replication is not checked.',
  ),
  parameters: defineOptionalYamlListKey(parameters, "The agent's parameters."),
  'max-lag': defineOptionalYamlKey(
    createIntegerValidator(10, 3600),
    'For PostgreSQL and Redis: the seconds of acknowledged writes that a failover may lose, 15 by default. ' +
      'A replica that lags further is not promoted.',
  ),
  prefer: defineOptionalYamlKey(
    createEnumValidator(['data', 'availability']),
    'For PostgreSQL and Redis: what happens if no current copy can be promoted. With `data`, the default, the cluster ' +
      'waits for you. With `availability`, it promotes an old copy, and loses all writes that this copy lacks.',
  ),
  operations: defineOptionalYamlKey(
    wrapValidatorToRecordSourcePosition(operations),
    'Intervals and timeouts of the operations.',
  ),
  meta: defineOptionalYamlListKey(
    metaAttributes,
    'Meta attributes of the promotable clone, such as `migration-threshold` or `promoted-max`.',
  ),
});

/** The schema of the `replicated` key of kp2pcm.yaml, which maps user-chosen names to resources. */
export const replicatedResources: Validator<readonly ReplicatedResource[]> =
  createValidatorForObjectsKeyedByName(
    resourceName,
    defineNamedJsonSchema('replicated', 'A replicated resource', resource),
  );

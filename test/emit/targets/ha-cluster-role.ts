const stringSchema = { type: 'string' };
const buildArraySchema = (items: object) => ({ type: 'array', items, minItems: 1 });
const buildObjectSchema = (
  properties: Record<string, object>,
  required: readonly string[] = Object.keys(properties),
) => ({
  type: 'object',
  properties,
  required,
  additionalProperties: false,
});

const nameValuePairsSchema = buildArraySchema(buildObjectSchema({ name: stringSchema, value: stringSchema }));
const attributeSetsSchema = {
  type: 'array',
  items: buildObjectSchema({ attrs: nameValuePairsSchema }),
  minItems: 1,
  maxItems: 1,
};

/**
 * A JSON Schema for the variables of the Ansible role ha_cluster. It is based on the role's README and covers only the
 * variables that kp2pcm uses.
 */
export const roleVariablesSchema = buildObjectSchema(
  {
    ha_cluster_cluster_name: stringSchema,
    ha_cluster_install_cloud_agents: stringSchema,
    ha_cluster_extra_packages: buildArraySchema(stringSchema),
    ha_cluster_node_options: buildArraySchema(
      buildObjectSchema(
        {
          node_name: stringSchema,
          pcs_address: stringSchema,
          corosync_addresses: buildArraySchema(stringSchema),
        },
        ['node_name'],
      ),
    ),
    ha_cluster_transport: buildObjectSchema({
      type: stringSchema,
      links: buildArraySchema(nameValuePairsSchema),
      crypto: nameValuePairsSchema,
    }),
    ha_cluster_totem: buildObjectSchema({ options: nameValuePairsSchema }),
    ha_cluster_quorum: buildObjectSchema({
      device: buildObjectSchema(
        {
          model: { const: 'net' },
          model_options: nameValuePairsSchema,
          generic_options: nameValuePairsSchema,
          heuristics_options: nameValuePairsSchema,
        },
        ['model', 'model_options'],
      ),
    }),
    ha_cluster_sbd_enabled: { type: 'boolean' },
    ha_cluster_sbd_options: buildArraySchema(
      buildObjectSchema({
        name: { enum: ['delay-start', 'startmode', 'timeout-action', 'watchdog-timeout'] },
        value: stringSchema,
      }),
    ),
    ha_cluster_cluster_properties: attributeSetsSchema,
    ha_cluster_resource_primitives: buildArraySchema(
      buildObjectSchema(
        {
          id: stringSchema,
          agent: stringSchema,
          instance_attrs: attributeSetsSchema,
          meta_attrs: attributeSetsSchema,
          operations: buildArraySchema(
            buildObjectSchema({ action: stringSchema, attrs: nameValuePairsSchema }),
          ),
        },
        ['id', 'agent'],
      ),
    ),
    ha_cluster_resource_groups: buildArraySchema(
      buildObjectSchema(
        { id: stringSchema, resource_ids: buildArraySchema(stringSchema), meta_attrs: attributeSetsSchema },
        ['id', 'resource_ids'],
      ),
    ),
    ha_cluster_resource_clones: buildArraySchema(
      // Require the ID, because the default of the role differs between pcs and crmsh.
      buildObjectSchema({ id: stringSchema, resource_id: stringSchema, meta_attrs: attributeSetsSchema }, [
        'id',
        'resource_id',
      ]),
    ),
    ha_cluster_constraints_location: buildArraySchema({
      oneOf: [
        buildObjectSchema({
          resource: buildObjectSchema({ id: stringSchema }),
          node: stringSchema,
          id: stringSchema,
          options: nameValuePairsSchema,
        }),
        buildObjectSchema({
          resource: buildObjectSchema({ id: stringSchema, role: { const: 'promoted' } }, ['id']),
          rule: stringSchema,
          id: stringSchema,
          options: nameValuePairsSchema,
        }),
      ],
    }),
    ha_cluster_constraints_colocation: buildArraySchema(
      buildObjectSchema({
        resource_follower: buildObjectSchema({ id: stringSchema }),
        resource_leader: buildObjectSchema({ id: stringSchema, role: { const: 'promoted' } }, ['id']),
        id: stringSchema,
        options: nameValuePairsSchema,
      }),
    ),
    ha_cluster_constraints_order: buildArraySchema(
      buildObjectSchema({
        resource_first: buildObjectSchema({ id: stringSchema, action: stringSchema }),
        resource_then: buildObjectSchema({ id: stringSchema, action: stringSchema }),
        id: stringSchema,
        options: nameValuePairsSchema,
      }),
    ),
    ha_cluster_stonith_levels: buildArraySchema(
      buildObjectSchema({
        level: stringSchema,
        target: stringSchema,
        resource_ids: buildArraySchema(stringSchema),
      }),
    ),
    ha_cluster_alerts: buildArraySchema(
      buildObjectSchema(
        {
          id: stringSchema,
          description: stringSchema,
          path: stringSchema,
          instance_attrs: attributeSetsSchema,
          recipients: buildArraySchema(
            buildObjectSchema({ value: stringSchema, id: stringSchema, description: stringSchema }),
          ),
        },
        // Require a description for each alert. The role's README calls it optional, but version 1.32.1 fails without
        // it.
        ['id', 'description', 'path'],
      ),
    ),
  },
  ['ha_cluster_cluster_name', 'ha_cluster_totem', 'ha_cluster_resource_primitives'],
);

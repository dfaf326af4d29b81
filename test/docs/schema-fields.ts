/** The subset of JSON Schema that the schemas in docs/ use. */
export interface Schema {
  readonly $ref?: string;
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
}

export interface DocumentSchema extends Schema {
  readonly $defs: Readonly<Record<string, Schema>>;
}

/** Lists the paths of all fields that a JSON schema defines, for example `cluster.origins.name`. */
export function listSchemaFieldPaths({ $defs, properties }: DocumentSchema): string[] {
  const listNestedFieldPaths = (name: string, fields: Schema['properties'] = {}): string[] =>
    Object.entries(fields).flatMap(([field, { properties: inner }]) => [
      `${name}.${field}`,
      ...listNestedFieldPaths(`${name}.${field}`, inner),
    ]);
  return [
    ...listNestedFieldPaths('document', properties),
    ...Object.entries($defs).flatMap(([name, part]) => listNestedFieldPaths(name, part.properties)),
  ];
}

/** Walks a JSON value together with its schema, and adds the path of each field in the value to `seen`. */
export function collectUsedFieldPaths(
  value: unknown,
  schema: DocumentSchema,
  seen: Set<string>,
  part: Schema = schema,
  name = 'document',
): void {
  if (part.$ref !== undefined) {
    collectUsedFieldPaths(
      value,
      schema,
      seen,
      resolveSchemaRef(part.$ref, schema),
      getNameFromSchemaRef(part.$ref),
    );
  } else if (Array.isArray(value)) {
    for (const item of value) if (part.items) collectUsedFieldPaths(item, schema, seen, part.items, name);
  } else if (part.oneOf) {
    const chosen = part.oneOf.find(
      ({ $ref }) => $ref !== undefined && hasKindAllowedBySchema(value, resolveSchemaRef($ref, schema)),
    );
    if (chosen) collectUsedFieldPaths(value, schema, seen, chosen, name);
  } else if (typeof value === 'object' && value !== null && part.properties) {
    for (const [field, inner] of Object.entries(value)) {
      seen.add(`${name}.${field}`);
      const fieldSchema = part.properties[field];
      if (fieldSchema) collectUsedFieldPaths(inner, schema, seen, fieldSchema, `${name}.${field}`);
    }
  }
}

function getNameFromSchemaRef(reference: string): string {
  return reference.split('/').at(-1) ?? '';
}

function resolveSchemaRef(reference: string, { $defs }: DocumentSchema): Schema | undefined {
  return $defs[getNameFromSchemaRef(reference)];
}

/**
 * True if the `kind` field of an object matches the given schema. Used to choose among the alternatives of a `oneOf`.
 */
function hasKindAllowedBySchema(value: unknown, definition: Schema | undefined): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const { kind } = value as { kind?: unknown };
  const allowed = definition?.properties?.['kind'];
  if (allowed?.const !== undefined) return allowed.const === kind;
  return allowed?.enum?.includes(kind) ?? true;
}

import { type Blocks, renderMarkdownTable } from './marked-blocks.ts';

/** The subset of JSON Schema that the schemas in docs/ use. */
interface Schema {
  readonly title?: string;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: string | boolean;
  readonly enum?: readonly (string | number | null)[];
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly required?: readonly string[];
  readonly description?: string;
}

export interface DocumentSchema extends Schema {
  readonly $defs: Readonly<Record<string, Schema>>;
}

const headings: Readonly<Record<string, string>> = {
  place: 'A place in the input',
  origin: 'The origin of an element',
  node: 'A node',
  advice: 'The advice',
  cluster: 'The cluster',
  instance: 'An instance or a sync group',
  address: 'An address',
  instanceNode: 'An instance on a node',
  property: 'A property',
  operation: 'An operation',
  primitive: 'A primitive',
  attributesOnNode: 'Parameters on one node',
  group: 'A group',
  clone: 'A clone',
  prefers: 'A preference',
  avoids: 'A ban',
  rule: 'A location rule',
  scoreAttribute: 'A score from an attribute',
  unreported: 'A penalty until the checks have reported',
  colocation: 'A colocation',
  followed: 'A group that follows a promoted resource',
  order: 'An order',
  fencingLevel: 'A fencing level',
  alert: 'An alert',
  recipient: 'A recipient of an alert',
  roleCheck: 'A check that fails on some nodes by design',
  offer: 'A check that a service could replace',
  balancer: 'A balancer',
  file: 'A file',
  neededScript: 'A script that a node needs',
  replacedScript: 'A script that the cluster does not run',
  dataScript: 'A script that moves data',
  database: 'A database',
  manualStep: 'A manual step',
  fault: 'A fault in the current failover',
  fate: 'An outcome',
  command: 'A command',
};

/** Returns the Markdown tables that describe all fields of a schema. */
export function generateSchemaFieldTables(schema: DocumentSchema): Blocks {
  const sections = Object.entries(schema.$defs)
    .filter(([, { properties }]) => properties)
    .map(([name, definition]) => {
      const heading = definition.title ?? headings[name];
      if (heading === undefined) throw new RangeError(`no heading for ${name}`);
      return `### ${heading}\n\n${renderFieldsTable(definition, schema)}`;
    });
  return { fields: renderFieldsTable(schema, schema), parts: sections.join('\n\n') };
}

function renderFieldsTable(part: Schema, schema: DocumentSchema): string {
  return renderMarkdownTable(['Field', 'Type', 'Meaning'], listFieldRows(part, schema, ''));
}

function listFieldRows(
  { properties = {}, required = [] }: Schema,
  schema: DocumentSchema,
  prefix: string,
): string[][] {
  return Object.entries(properties).flatMap(([name, field]) => {
    const optional = required.includes(name) ? '' : ' (optional)';
    const row = [`\`${prefix}${name}\`${optional}`, describeType(field, schema), field.description ?? ''];
    return [row, ...(field.properties ? listFieldRows(field, schema, `${prefix}${name}.`) : [])];
  });
}

function describeType(part: Schema, schema: DocumentSchema): string {
  if (part.$ref !== undefined) return findTypeName(part.$ref, schema);
  if (part.const !== undefined) return `\`${JSON.stringify(part.const)}\``;
  if (part.enum) return part.enum.map((value) => `\`${JSON.stringify(value)}\``).join(', ');
  const choices = part.oneOf ?? part.anyOf;
  if (choices) return [...new Set(choices.map((choice) => describeType(choice, schema)))].join(' or ');
  if (part.items) return `list of ${describeType(part.items, schema)}`;
  if (!part.properties && typeof part.additionalProperties === 'object')
    return `${describeType(part.additionalProperties, schema)} by name`;
  return [part.type ?? 'anything'].flat().join(' or ');
}

const shortNames: Readonly<Record<string, string>> = {
  texts: 'object of strings',
  instanceNode: 'instance on a node',
  manualStep: 'manual step',
  prefers: 'preference',
  avoids: 'ban',
  rule: 'location rule',
};

/**
 * Returns a readable type name for a `$ref` of a JSON Schema. The name comes from the title of the referenced
 * definition, if it has one. For example, the title "A sync group" gives "sync group".
 */
function findTypeName(reference: string, { $defs }: DocumentSchema): string {
  const name = reference.split('/').at(-1) ?? '';
  const title = $defs[name]?.title;
  return title?.replace(/^(?:An?|The) /, '').replace(/:.*/, '') ?? shortNames[name] ?? name;
}

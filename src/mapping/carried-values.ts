import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { PlanBody, Resource } from '../plan/plan.ts';
import { spanOfPlace } from './contribution.ts';
import { pacemakerFindings } from './findings.ts';

/**
 * Whether Pacemaker's tools keep a text in the cluster's configuration. They write XML themselves: what they must escape
 * after a character of several bytes cuts off the rest, or is not escaped, which makes the file invalid XML.
 * A tab becomes four spaces, a line feed a backslash and an n (cibadmin of 2.1.5, tested with random texts: no others
 * are lost). pcs refuses an empty value.
 */
export function isCarried(text: string): boolean {
  return text !== '' && !/[\p{Cc}\p{Cs}\ufffe\uffff]/u.test(text) && !/[^ -~].*[&<"]/su.test(text);
}

/** Values of a plan that Pacemaker's tools would change, or that break the configuration: then nothing is written. */
export function reportUnstorableValues({ resources, alerts, secrets }: PlanBody): Diagnostic[] {
  const placeholders = new Set(secrets.map(({ placeholder }) => placeholder));
  const isLost = (owner: string, name: string, value: string) => {
    // A text equal to the placeholder of another secret would be replaced by it.
    const isTaken = placeholders.has(value) && value !== `@secret:${owner}:${name}@`;
    return isTaken || !isCarried(value);
  };
  const owners = [
    ...resources.map((resource) => ({ ...resource, lists: valuesOf(resource) })),
    ...alerts.map((alert) => ({
      ...alert,
      lists: [alert.options, Object.fromEntries(alert.recipients.map(({ id, value }) => [id, value]))],
    })),
  ];
  return owners.flatMap(({ id, origin, lists }) =>
    lists
      .flatMap((list) => Object.entries(list))
      .filter(([name, value]) => isLost(id, name, value))
      .map(([name, value]) =>
        report(pacemakerFindings.valueNotCarried, {
          summary: `Pacemaker’s tools cannot store ${name} of ${id}`,
          detail:
            value === ''
              ? 'pcs does not accept an empty value.'
              : 'The value contains characters that these tools would change, or that would make the configuration invalid.',
          at: spanOfPlace(origin.from[0]),
          help: 'write the value without control characters, and without &, < or a double quote after a non-ASCII letter',
        }),
      ),
  );
}

function valuesOf(resource: Resource): Readonly<Record<string, string>>[] {
  if (resource.kind !== 'primitive') return [resource.meta];
  const { attributes, attributesOnNodes = [], operations, meta } = resource;
  return [
    attributes,
    meta,
    ...attributesOnNodes.map((onNode) => onNode.attributes),
    ...operations.map(({ options }) => options),
  ];
}

import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { PlanBody, Resource } from '../plan/plan.ts';
import { convertLineAndColumnToRange } from './contribution.ts';
import { pacemakerFindings } from './findings.ts';

/**
 * True if pcs and Pacemaker's tools store this text in the CIB unchanged. Tests of cibadmin 2.1.5 with random texts
 * found only these problems:
 * - pcs rejects an empty value.
 * - A tab becomes four spaces, and a line feed becomes the two characters `\n`.
 * - If `&`, `<` or `"` comes after a non-ASCII character, the text is cut off or the XML becomes invalid.
 */
export function isStoredUnchangedInCib(text: string): boolean {
  return text !== '' && !/[\p{Cc}\p{Cs}\ufffe\uffff]/u.test(text) && !/[^ -~].*[&<"]/su.test(text);
}

/** Reports an error for each value in the plan that Pacemaker's tools would change or could not store. */
export function reportValuesNotStorableInCib({ resources, alerts, secrets }: PlanBody): Diagnostic[] {
  const placeholders = new Set(secrets.map(({ placeholder }) => placeholder));
  const isUnstorable = (elementId: string, name: string, value: string) => {
    // Reject an ordinary value that equals one of the `@secret:…@` placeholders, which stand for passwords in the
    // migration plan. Such a value would wrongly be replaced with the password.
    const equalsPlaceholder = placeholders.has(value) && value !== `@secret:${elementId}:${name}@`;
    return equalsPlaceholder || !isStoredUnchangedInCib(value);
  };
  const cibElements = [
    ...resources.map((resource) => ({ ...resource, lists: listAttributeSetsOfResource(resource) })),
    ...alerts.map((alert) => ({
      ...alert,
      lists: [alert.options, Object.fromEntries(alert.recipients.map(({ id, value }) => [id, value]))],
    })),
  ];
  return cibElements.flatMap(({ id, origin, lists }) =>
    lists
      .flatMap((list) => Object.entries(list))
      .filter(([name, value]) => isUnstorable(id, name, value))
      .map(([name, value]) =>
        report(pacemakerFindings.valueNotCarried, {
          summary: `Pacemaker’s tools cannot store ${name} of ${id}`,
          detail:
            value === ''
              ? 'pcs does not accept an empty value.'
              : 'The value contains characters that these tools would change, or that would make the configuration invalid.',
          at: convertLineAndColumnToRange(origin.from[0]),
          help: 'write the value without control characters, and without &, < or a double quote after a non-ASCII letter',
        }),
      ),
  );
}

function listAttributeSetsOfResource(resource: Resource): Readonly<Record<string, string>>[] {
  if (resource.kind !== 'primitive') return [resource.meta];
  const { attributes, attributesOnNodes = [], operations, meta } = resource;
  return [
    attributes,
    meta,
    ...attributesOnNodes.map((onNode) => onNode.attributes),
    ...operations.map(({ options }) => options),
  ];
}

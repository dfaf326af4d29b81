import type { Constraint, Resource } from './plan.ts';

/**
 * Makes the ids of the plan's elements: readable, stable, valid in XML, and unique.
 * A second element of one name gets a number by order of appearance.
 */
export class ElementIds {
  private readonly taken = new Set<string>();
  /** Numbers below these are taken: thousands of names may give the same id. */
  private readonly next = new Map<string, number>();
  private readonly nextAttribute = new Map<string, number>();

  /** An id close to `wanted`. XML ids start with a letter or `_` and hold letters, digits, `-`, `_` and `.`. */
  take(wanted: string): string {
    const base = cleanId(wanted);
    for (let number = this.next.get(base) ?? 1; ; number++) {
      const id = number === 1 ? base : `${base}-${number}`;
      // pcs names a clone after its primitive; ids that differ only in case are easily confused.
      if (this.taken.has(id.toLowerCase())) continue;
      this.next.set(base, number + 1);
      this.taken.add(id.toLowerCase());
      this.taken.add(`${id}-clone`.toLowerCase());
      return id;
    }
  }

  /** The attribute for a name; unique even if two names differ only in characters that an attribute cannot have. */
  attribute(prefix: string, name: string): string {
    const base = attributeName(prefix, name);
    for (let number = this.nextAttribute.get(base) ?? 1; ; number++) {
      const attribute = number === 1 ? base : `${base}_${number}`;
      if (this.nextAttribute.has(attribute)) continue;
      this.nextAttribute.set(attribute, 2).set(base, number + 1);
      return attribute;
    }
  }
}

function cleanId(wanted: string): string {
  const clean = wanted.replace(/[^A-Za-z0-9_.-]+/g, '-').replace(/^-+|-+$/g, '');
  // pcs makes ids of constraints that begin with `location-`.
  return /^(?!location-)[A-Za-z_]/i.test(clean) ? clean : `id-${clean}`.replace(/-$/, '');
}

/** Prefixes of the attributes of tracked objects, by their kind. */
export const attributePrefixes = {
  script: 'kp_check',
  interface: 'kp_interface',
  file: 'kp_file',
  process: 'kp_process',
  bfd: 'kp_bfd',
} as const;

/** A node attribute's name: letters, digits and `_` need no quoting in any dialect of pcs. */
export function attributeName(prefix: string, name: string): string {
  return `${prefix}_${name.replace(/[^A-Za-z0-9_]+/g, '_')}`;
}

/**
 * Attribute rules have ids made from those of their group and their check: `VI_1-interface-eth0`. An instance may have the same
 * name; then the rule's id gets a number. pcs derives all other constraint ids by itself.
 */
export function distinctRuleIds(
  constraints: readonly Constraint[],
  resources: readonly Resource[],
): Constraint[] {
  const taken = new Set(resources.map(({ id }) => id.toLowerCase()));
  const isFree = (id: string) => ![id, `${id}-rule`].some((name) => taken.has(name.toLowerCase()));
  return constraints.map((constraint) => {
    if (constraint.kind === 'prefers' || constraint.kind === 'avoids') return constraint;
    let { id } = constraint;
    for (let number = 2; !isFree(id); number++) id = `${constraint.id}-${number}`;
    for (const name of [id, `${id}-rule`]) taken.add(name.toLowerCase());
    return { ...constraint, id };
  });
}

/**
 * The id that pcs gives the constraint of `pcs constraint location RESOURCE prefers NODE=SCORE`, the same in every
 * version from 0.10 to 0.12. `avoids NODE` has the score `-INFINITY`.
 *
 * pcs replaces a constraint whose id it derives again: two pairs of resource and node must not share one
 * (`a-b` on `c`, `a` on `b-c`).
 */
export function locationId(resource: string, node: string, score: number | string): string {
  // As pcs does it: characters that an XML id cannot have are left out.
  return `location-${resource}-${node}-${score}`.replace(/[^A-Za-z0-9_.-]/g, '');
}

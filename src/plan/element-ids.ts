import type { Constraint, Resource } from './plan.ts';

/**
 * Generates readable, stable and unique IDs for the elements of a plan. Every ID is valid in XML. If a name is
 * requested again, the ID gets a numeric suffix.
 */
export class ElementIds {
  private readonly taken = new Set<string>();
  /**
   * Maps each requested ID to the next number to append to it, such as 3 after `vip-2`. Without this map, finding an
   * unused ID would be slow when the same ID is requested thousands of times.
   */
  private readonly nextIdSuffix = new Map<string, number>();
  private readonly nextAttributeSuffix = new Map<string, number>();

  /**
   * Reserves and returns an unused ID that resembles `wanted`. An XML ID starts with a letter or `_`, and contains only
   * letters, digits, `-`, `_` and `.`.
   */
  reserveId(wanted: string): string {
    const base = toValidXmlId(wanted);
    for (let number = this.nextIdSuffix.get(base) ?? 1; ; number++) {
      const id = number === 1 ? base : `${base}-${number}`;
      // IDs that differ only in case count as equal, because they are easily confused. `ID-clone` is reserved too,
      // because pcs uses it for a clone.
      if (this.taken.has(id.toLowerCase())) continue;
      this.nextIdSuffix.set(base, number + 1);
      this.taken.add(id.toLowerCase());
      this.taken.add(`${id}-clone`.toLowerCase());
      return id;
    }
  }

  /**
   * Reserves and returns an unused node attribute name. If the name is taken, a number is appended. For example, the
   * scripts `chk-web` and `chk.web` get `kp_check_chk_web` and `kp_check_chk_web_2`.
   */
  reserveUniqueNodeAttributeName(prefix: string, name: string): string {
    const base = toNodeAttributeName(prefix, name);
    for (let number = this.nextAttributeSuffix.get(base) ?? 1; ; number++) {
      const attribute = number === 1 ? base : `${base}_${number}`;
      if (this.nextAttributeSuffix.has(attribute)) continue;
      this.nextAttributeSuffix.set(attribute, 2).set(base, number + 1);
      return attribute;
    }
  }
}

function toValidXmlId(wanted: string): string {
  const clean = wanted.replace(/[^A-Za-z0-9_.-]+/g, '-').replace(/^-+|-+$/g, '');
  // The prefix `location-` is avoided, because pcs uses it for the IDs that it generates for constraints.
  return /^(?!location-)[A-Za-z_]/i.test(clean) ? clean : `id-${clean}`.replace(/-$/, '');
}

/**
 * The prefixes of the node attributes that store check results. For example, the result of the track script `chk_web`
 * is stored in `kp_check_chk_web`.
 */
export const attributePrefixes = {
  script: 'kp_check',
  interface: 'kp_interface',
  file: 'kp_file',
  process: 'kp_process',
  bfd: 'kp_bfd',
} as const;

/**
 * Returns the name of a check as the ID of its resource has it, such as `chk-db` for the vrrp_script `chk:db`. The
 * scripts know only this name when they propose `succeeds-on`, so kp2pcm.yaml accepts it too.
 */
export function getCheckNameInResourceId(id: string): string {
  return id.replace(/^\w+-/, '');
}

/** Builds a node attribute name from letters, digits and `_` only, so that no version of pcs needs it quoted. */
export function toNodeAttributeName(prefix: string, name: string): string {
  return `${prefix}_${name.replace(/[^A-Za-z0-9_]+/g, '_')}`;
}

/** The scripts recognise the rules that move a primary by this end of their IDs, so no other rule may have it. */
export const movesPrimarySuffix = '-moves-primary';

/**
 * Appends a number to the ID of a location rule if a resource or another rule already has that ID. This can happen if a
 * VRRP instance has a name that looks like a rule ID, such as `VI_1-interface-eth0`. The same goes for an ID that ends
 * in `movesPrimarySuffix`: the rules that move a primary are added to the plan later.
 * `prefers` and `avoids` constraints keep their IDs, because pcs generates those.
 */
export function makeRuleIdsUnique(
  constraints: readonly Constraint[],
  resources: readonly Resource[],
): Constraint[] {
  const taken = new Set(resources.map(({ id }) => id.toLowerCase()));
  const isFree = (id: string) =>
    !id.endsWith(movesPrimarySuffix) && ![id, `${id}-rule`].some((name) => taken.has(name.toLowerCase()));
  return constraints.map((constraint) => {
    if (constraint.kind === 'prefers' || constraint.kind === 'avoids') return constraint;
    let { id } = constraint;
    for (let number = 2; !isFree(id); number++) id = `${constraint.id}-${number}`;
    for (const name of [id, `${id}-rule`]) taken.add(name.toLowerCase());
    return { ...constraint, id };
  });
}

/**
 * Returns the ID that pcs 0.10 to 0.12 generates for `pcs constraint location RESOURCE prefers NODE=SCORE`. For an
 * `avoids` constraint, pass the score `-INFINITY`.
 * Two constraints can get the same ID, such as resource `a-b` on node `c` and resource `a` on node `b-c`. Callers must
 * prevent that, because pcs would overwrite the first constraint.
 */
export function deriveLocationConstraintId(resource: string, node: string, score: number | string): string {
  // pcs drops the characters that an XML ID cannot contain, so this function does the same.
  return `location-${resource}-${node}-${score}`.replace(/[^A-Za-z0-9_.-]/g, '');
}

import { getResourceLookupTables } from './contents.ts';
import type { Plan } from './plan.ts';

/** Lists the VIPs to which the resource no-accept drops all packets on a node. */
export function listVipsDroppedOnNode(plan: Plan, node: string): string[] {
  return getResourceLookupTables(plan)
    .primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:no-accept')
    .flatMap(({ attributes }) => {
      // The parameter has the addresses of most nodes first. Each node that differs follows as `@NODE ADDRESS…`.
      const sections = ` ${attributes['addresses'] ?? ''}`.split(/ '?@/);
      const [usual = [], ...others] = sections.map((section): string[] => section.match(/[^\s']+/g) ?? []);
      const own = others.find(([name]) => name === node);
      return (own?.slice(1) ?? usual).map((word) => word.replace(/%.*/, ''));
    });
}

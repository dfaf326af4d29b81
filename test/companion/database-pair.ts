import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

export const roleDeclarations =
  'checks: { is_primary: { succeeds-on: one-node }, is_replica: { succeeds-on: some-nodes } }';

/**
 * Returns the configurations of db1 and db2. WRITE needs the check is_primary, and READ gets 20 points for is_replica.
 * Without the checks, both prefer db1.
 */
export function buildDatabasePair(command = '/opt/role'): Record<string, string> {
  const render = (priority: number) =>
    [
      `vrrp_script is_primary {\nscript "${command} primary"\nuser root\n}`,
      `vrrp_script is_replica {\nscript "${command} replica"\nuser root\nweight 20\n}`,
      ...[
        { id: 21, name: 'WRITE', check: 'is_primary' },
        { id: 22, name: 'READ', check: 'is_replica' },
      ].map(({ id, name, check }) =>
        renderVrrpInstance({
          id,
          name,
          interface: 'eth0',
          priority,
          addresses: [`192.0.2.${id}/24`],
          lines: ['track_script {', check, '}', 'notify /bin/true'],
        }),
      ),
    ].join('\n');
  return { db1: render(105), db2: render(100) };
}

export function planDatabasePair(yaml: string, options: TranslateOptions = {}, command?: string): Plan {
  const companion = parseCompanion(yaml);
  return planNodes(buildDatabasePair(command), { agents: 'standard', companion, ...options }).plan;
}

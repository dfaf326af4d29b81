import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';

// kill-at.sh finds its kill points by function name. After a rename it would skip those points without any error.
it('migrate.sh defines each function at which the live fault tests kill it', () => {
  const killScript = readFileSync(new URL('../nodes/harness/kill-at.sh', import.meta.url), 'utf8');
  const names = /^kill_functions='(.+)'$/m.exec(killScript)?.[1]?.split('|') ?? [];
  const [migrate] = renderMigrationScripts(getFixturePlan('start/haproxy-pair'), ['migrate.sh']);
  expect(names).toContain('run');
  expect(names.filter((name) => !migrate?.text.includes(`\n${name}() {`))).toEqual([]);
});

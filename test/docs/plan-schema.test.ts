import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it } from 'vitest';
import { fateKinds, planFormat } from '../../src/plan/plan.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { samplePlans } from '../emit/sample-plans.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { getFixturePlans } from './fixture-plans.ts';
import { collectUsedFieldPaths, listSchemaFieldPaths } from './schema-fields.ts';

const schema = JSON.parse(readFileSync(new URL('../../docs/plan.schema.json', import.meta.url), 'utf8'));
const validate = new Ajv2020({ allErrors: true, strict: true }).compile(schema);

const protectedDatabase = planNodes(renderVrrpPair({ lines: 'notify_master "/usr/bin/pg_ctl promote"' }), {
  quorumDevice: 'witness',
  fencing: 'watchdog',
}).plan;

const syncedFiles = planNodes(
  renderVrrpPair({
    lines: ['notify_master "/usr/sbin/csync2 -x Hx71pq"', 'authentication {\nauth_pass Hx71pq\n}'],
  }),
  { companion: parseCompanion('accepted: [{message: KP303, reason: a test bed}]') },
).plan;

const galera = planNodes(renderVrrpPair({ lines: 'notify_fault /opt/galera-alarm' })).plan;

const repeatedPassword = planNodes(
  renderVrrpPair({ lines: 'notify "/opt/tell pool"\nauthentication {\nauth_type PASS\nauth_pass pool\n}' }),
).plan;

/** The plans of all fixtures after a round trip through JSON, as a program that reads plan.json would see them. */
const plans = [
  ...getFixturePlans(),
  ['a database with a watchdog', protectedDatabase] as const,
  ['copied files', syncedFiles] as const,
  ['Galera', galera] as const,
  ['a word that is also the VRRP password', repeatedPassword] as const,
].map(([name, plan]) => ({
  name,
  plan: JSON.parse(JSON.stringify(plan)),
}));

it.each(plans)('the plan of $name matches docs/plan.schema.json', ({ plan }) => {
  validate(plan);
  expect(validate.errors ?? []).toEqual([]);
});

it('every field of docs/plan.schema.json occurs in some test plan', () => {
  const seen = new Set<string>();
  const further = [
    { plan: samplePlans['related'] },
    { plan: { ...samplePlans['related'], plain: true, isCollected: true, untestedSystems: ['rhel 9.4'] } },
    { plan: { ...samplePlans['related'], warnings: [{ code: 'KP730', controls: ['/etc/cron.d/watch:1'] }] } },
    { plan: { ...samplePlans['related'], assumesHigherPeer: true } },
    // Only stored plans have such an offer.
    {
      plan: {
        ...samplePlans['related'],
        offers: [{ check: 'check-gate', agent: 'ocf:pacemaker:ping', host: '192.0.2.1' }],
      },
    },
  ];
  for (const { plan } of [...plans, ...further]) collectUsedFieldPaths(plan, schema, seen);
  expect(listSchemaFieldPaths(schema).filter((field) => !seen.has(field))).toEqual([]);
});

it('docs/plan.schema.json has the format version and the outcomes that kp2pcm writes', () => {
  expect(schema.properties.format.const).toBe(planFormat);
  expect(schema.$defs.fate.properties.fate.enum).toEqual([...fateKinds]);
});

import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it } from 'vitest';
import { configFormat } from '../../src/emit/config-document.ts';
import { cases, runCliOnFixture } from '../fixtures.ts';
import { collectUsedFieldPaths, listSchemaFieldPaths } from './schema-fields.ts';

const schema = JSON.parse(readFileSync(new URL('../../docs/config.schema.json', import.meta.url), 'utf8'));
const validate = new Ajv2020({ allErrors: true, strict: true }).compile(schema);

const runs = await Promise.all(
  cases.map(async (fixture) => ({
    name: fixture.name,
    ...(await runCliOnFixture(fixture, '--emit', 'config')),
  })),
);
const printed = runs
  .filter(({ exitCode }) => exitCode === 0)
  .map(({ name, stdout }) => ({ name, document: JSON.parse(stdout) }));

it.each(printed)('the output of --emit config for $name matches docs/config.schema.json', ({ document }) => {
  validate(document);
  expect(validate.errors ?? []).toEqual([]);
});

it('every field of docs/config.schema.json occurs in the output for some fixture', () => {
  const seen = new Set<string>();
  for (const { document } of printed) collectUsedFieldPaths(document, schema, seen);
  expect(listSchemaFieldPaths(schema).filter((field) => !seen.has(field))).toEqual([]);
});

it('--emit config prints nothing for an invalid configuration, but accepts one without a vrrp_instance', () => {
  const refused = runs.filter(({ exitCode }) => exitCode !== 0);
  expect(refused.map(({ stdout }) => stdout).join('')).toBe('');
  const names = printed.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['refused/lvs-only', 'refused/no-instance']));
  expect(refused.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['refused/missing-word', 'refused/definition-loop', 'refused/one-missing-file']),
  );
});

it('docs/config.schema.json has the format version that kp2pcm writes', () => {
  expect(schema.properties.format.const).toBe(configFormat);
});

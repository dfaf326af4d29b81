import { readdirSync, readFileSync } from 'node:fs';
import Handlebars from 'handlebars';
import { describe, expect, it } from 'vitest';
import { scriptNames } from '../../../src/emit/output-files.ts';
import { renderTemplate } from '../../../src/emit/render.ts';
import { collectValuesForScriptHeader } from '../../../src/emit/scripts/page.ts';
import { samplePlans } from '../sample-plans.ts';

const folder = new URL('../../../templates/', import.meta.url);
const templates = readdirSync(folder).filter((name) => name.endsWith('.sh.hbs'));
const partials = readdirSync(new URL('partials/', folder)).filter(
  (name) => !/^(?:report|runbook)-/.test(name),
);
const sources = [...templates, ...partials.map((name) => `partials/${name}`)].map((name) => ({
  name,
  text: readFileSync(new URL(name, folder), 'utf8'),
}));

/** Lists the first name in each `{{…}}` expression of a Handlebars template. For `{{sh value}}`, that is `sh`. */
function listTemplateExpressionNames(text: string): string[] {
  const found: string[] = [];
  const visitor = new Handlebars.Visitor();
  visitor.MustacheStatement = ({ path }) => {
    found.push('original' in path ? `${path.original}` : '?');
  };
  visitor.accept(Handlebars.parse(text));
  return found;
}

/**
 * Wraps template data in a proxy that throws when a template reads a field that does not exist. Without the proxy,
 * Handlebars would silently render an empty string.
 */
function wrapToThrowOnMissingField<T>(value: T, path = 'view'): T {
  if (typeof value !== 'object' || value === null) return value;
  return new Proxy(value, {
    get(target, key, receiver) {
      if (typeof key === 'string' && !(key in target) && key !== 'toHTML')
        throw new Error(`${path} has no ${key}`);
      return wrapToThrowOnMissingField(Reflect.get(target, key, receiver), `${path}.${String(key)}`);
    },
  });
}

describe('the templates of the scripts', () => {
  it.each(sources)('insert values only through the helpers sh, comment and verbatim: $name', ({ text }) => {
    expect(
      listTemplateExpressionNames(text).filter((name) => !['sh', 'comment', 'verbatim'].includes(name)),
    ).toEqual([]);
  });

  it.each(Object.entries(samplePlans))(
    'read no field that is missing from their data, for the sample plan "%s"',
    (_, plan) => {
      const view = {
        ...collectValuesForScriptHeader(plan, 'portable'),
        steps: ':\n',
        features: [['a']],
        librarySum: 'b',
        partsSum: 'c',
        startOfFixedCode: '#\n',
      };
      for (const name of scriptNames)
        expect(renderTemplate(name, wrapToThrowOnMissingField(view))).toBe(renderTemplate(name, view));
    },
  );
});

import { groupedBy } from '../../grammar/source/grouped.ts';
import type { Constraint, FencingLevel, Origin, Plan, Primitive, Resource } from '../plan/plan.ts';
import { valuesAsWords, withoutHyphenPairs } from '../quote-xml.ts';
import { quoteText } from '../shell/quote-text.ts';
import {
  alertXml,
  allOperations,
  locationXml,
  onOneLine,
  primitiveXml,
  ruleInWords,
  scoreOption,
} from './cib.ts';
import { whyLine } from './command-words.ts';
import { targetHead } from './target-head.ts';
import { explainToken } from './target-token.ts';

// Without two hyphens in a row: crmsh makes comments of XML of them.
const how = [
  'To try this file in a shadow CIB, run: crm cib new kp2pcm, then crm -c kp2pcm configure load update configure.crm',
  'To load it, run: crm configure load update configure.crm. To load it while Keepalived still holds the VIPs, run crm configure property maintenance-mode=true first.',
];

/** configure.crm: the configuration that the commands of the plan reach, for `crm configure load update`. */
export function crmshConfiguration(plan: Plan): string {
  const { properties, resources, constraints, colocations, orders, fencingLevels, alerts } = plan;
  const settings = properties.map(({ name, value }) => `${name}=${quoteCrmsh(value)}`);
  const explained = ({ origin }: { readonly origin: Origin }, ...lines: string[]) => [
    comment(whyLine(origin)),
    ...lines,
  ];
  const blocks = [
    ...(settings.length > 0 ? [statement(['property', ...settings])] : []),
    ...resources.map((resource) => explained(resource, ...statementOf(resource))),
    ...constraints.map((constraint) => explained(constraint, location(constraint))),
    ...colocations.map((colocation) =>
      explained(
        colocation,
        `colocation ${colocation.id} ${colocation.score}: ${colocation.resource} ${colocation.with}`,
      ),
    ),
    ...orders.map((order) => {
      const { id, first, second, action, secondAction = action, strength, symmetrical } = order;
      const rest = symmetrical ? '' : ' symmetrical=false';
      return explained(order, `order ${id} ${strength}: ${first}:${action} ${second}:${secondAction}${rest}`);
    }),
    ...(fencingLevels.length > 0 ? [topology(fencingLevels)] : []),
    // In its own form the ids of recipients could not be said.
    ...alerts.map((alert) => explained(alert, xmlStatement(alertXml(alert)))),
  ];
  const head = targetHead(plan, [...how, explainToken(plan)]).map(comment);
  return `${[head, ...blocks].map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function statementOf(resource: Resource): string[] {
  if (resource.kind === 'primitive') return primitive(resource);
  const { kind, id, meta } = resource;
  const inside = kind === 'group' ? resource.members.join(' ') : resource.of;
  return statement([`${kind} ${id} ${inside}`, section('meta', meta)]);
}

function primitive(resource: Primitive): string[] {
  const { id, agent, attributes, attributesOnNodes = [], meta } = resource;
  const values = [{ attributes }, ...attributesOnNodes].flatMap((given) => Object.values(given.attributes));
  if (!values.every(isCrmshWord)) return [xmlStatement(primitiveXml(resource))];
  return statement([
    `primitive ${id} ${agent}`,
    section('params', attributes),
    ...attributesOnNodes.map((onNode) =>
      section(`params 1: rule #uname eq ${onNode.node}`, onNode.attributes),
    ),
    ...allOperations(resource).map(({ name, options }) => section(`op ${name}`, options)),
    section('meta', meta),
  ]);
}

function location(constraint: Constraint): string {
  const { id, resource, kind, node } = constraint;
  const [score] = Object.values(scoreOption(constraint));
  if (kind === 'prefers' || kind === 'avoids') return `location ${id} ${resource} ${score}: ${node}`;
  // crmsh has no words for alternatives on one node.
  if (kind === 'unreported' && node !== undefined && constraint.attributes.length > 1)
    return xmlStatement(locationXml(constraint));
  return `location ${id} ${resource} rule $id=${id}-rule ${score}: ${ruleInWords(constraint)}`;
}

/** The form that crmsh itself shows for what it has no words for. */
function xmlStatement(lines: readonly string[]): string {
  return `xml ${valuesAsWords(onOneLine(lines))}`;
}

/** One statement for the whole topology; the devices of a level stand with a comma between. */
function topology(levels: readonly FencingLevel[]): string[] {
  const parts = [...groupedBy(levels, ({ node }) => node)].map(([node, own]) => {
    const tried = own.sort((a, b) => a.level - b.level).map(({ devices }) => devices.join(','));
    return [`${node}:`, ...tried].join(' ');
  });
  return [
    ...levels.map(({ origin }) => comment(whyLine(origin))),
    ...statement(['fencing_topology', ...parts]),
  ];
}

/** A statement with each of its parts on a line of its own. */
function statement(parts: readonly string[]): string[] {
  const lines = parts.filter((line) => line !== '');
  return lines.map(
    (line, index) => `${index === 0 ? '' : '    '}${line}${index < lines.length - 1 ? ' \\' : ''}`,
  );
}

function section(keyword: string, values: Readonly<Record<string, string>>): string {
  const words = Object.entries(values).map(([name, value]) => `${name}=${quoteCrmsh(value)}`);
  return words.length > 0 ? [keyword, ...words].join(' ') : '';
}

/** crmsh keeps comments, as XML comments in the CIB; a backslash at the end would take the next line along. */
function comment(text: string): string {
  return `# ${withoutHyphenPairs(text)}`.replace(/\\$/, '\\ .').trimEnd();
}

/**
 * Whether crmsh keeps the text. It reads a configuration line by line, and what it has read a second time, in quotes of
 * its own: a backslash before their end is lost. With characters beyond ASCII it reads XML in between, and loses what
 * stands behind a double quote (all measured with 4.4).
 */
export function isCrmshText(text: string): boolean {
  if (/^[ -~]*$/.test(text)) return !/\\$|\\"/.test(text);
  return /^[^"&<>\\\p{C}\p{Zl}\p{Zp}]*$/u.test(text);
}

/** Whether a word of crmsh can hold the text. Other characters than ASCII's become references of XML there. */
function isCrmshWord(text: string): boolean {
  return isCrmshText(text) && /^[ -~]*$/.test(text);
}

/** A text as one word for crmsh, which splits lines as a shell does and expands nothing. */
function quoteCrmsh(text: string): string {
  if (!isCrmshWord(text)) throw new RangeError('a word for crmsh holds what crmsh does not keep');
  return quoteText(text);
}

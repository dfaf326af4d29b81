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

// These instructions avoid two hyphens in a row, because crmsh turns comments into XML comments.
const how = [
  'To try this file in a shadow CIB, run: crm cib new kp2pcm, then crm -c kp2pcm configure load update configure.crm',
  'To load it, run: crm configure load update configure.crm. To load it while Keepalived still holds the VIPs, run crm configure property maintenance-mode=true first.',
];

/**
 * Renders configure.crm for `crm configure load update`. It contains the same configuration that the plan's pcs
 * commands create.
 */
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
    // Alerts are written as XML, because the alert syntax of crmsh cannot set the IDs of recipients.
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
  // crmsh has no syntax for several alternatives that are restricted to one node, so this rule is written as XML.
  if (kind === 'unreported' && node !== undefined && constraint.attributes.length > 1)
    return xmlStatement(locationXml(constraint));
  return `location ${id} ${resource} rule $id=${id}-rule ${score}: ${ruleInWords(constraint)}`;
}

/** Returns a crmsh `xml` statement, which embeds raw XML for elements that crmsh has no syntax for. */
function xmlStatement(lines: readonly string[]): string {
  return `xml ${valuesAsWords(onOneLine(lines))}`;
}

/** Returns the fencing_topology statement for all nodes. The devices of one level are separated by commas. */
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

/** Formats a crmsh statement with each part on its own continuation line. */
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

/**
 * Formats a crmsh comment. crmsh stores it as an XML comment, so double hyphens are removed. A trailing backslash is
 * defused, because it would continue the line.
 */
function comment(text: string): string {
  return `# ${withoutHyphenPairs(text)}`.replace(/\\$/, '\\ .').trimEnd();
}

/**
 * True if crmsh stores the text unchanged. crmsh 4.4 parses a value twice and loses a backslash before a closing quote.
 * If the text has non-ASCII characters, crmsh also parses it as XML and drops everything after a double quote.
 */
export function isCrmshText(text: string): boolean {
  if (/^[ -~]*$/.test(text)) return !/\\$|\\"/.test(text);
  return /^[^"&<>\\\p{C}\p{Zl}\p{Zp}]*$/u.test(text);
}

/**
 * True if the text can be written as an ordinary crmsh word. crmsh would turn non-ASCII characters into XML character
 * references.
 */
function isCrmshWord(text: string): boolean {
  return isCrmshText(text) && /^[ -~]*$/.test(text);
}

/** Quotes a text as one word for crmsh, which splits lines like a shell but does not expand anything. */
function quoteCrmsh(text: string): string {
  if (!isCrmshWord(text)) throw new RangeError('a word for crmsh holds what crmsh does not keep');
  return quoteText(text);
}

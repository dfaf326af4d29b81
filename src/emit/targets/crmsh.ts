import { groupByKey } from '../../collections/group-by-key.ts';
import type {
  Constraint,
  FencingLevel,
  Origin,
  Plan,
  Primitive,
  Property,
  Resource,
} from '../../plan/plan.ts';
import { listColocationsAndOrders } from '../../plan/replication.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { encodeSpacesInXmlAttributeValues, escapeHyphensForXmlComment } from '../../text/quote-xml.ts';
import { explainOmittedParameters, removeParametersOfNewerAgents } from '../commands/release-parameters.ts';
import { formatReasonWithConfigLines } from '../commands/words.ts';
import {
  formatRuleCondition,
  getRoleOptionOfConstraint,
  getScoreOptionOfConstraint,
  joinIntoOneLine,
  listOperationsWithDefaults,
  renderAlertXml,
  renderLocationXml,
  renderPrimitiveXml,
} from './cib.ts';
import { groupPropertiesByCluster } from './cluster-properties.ts';
import { explainHowToSetCorosyncTimers, type HeaderParagraph, renderHeaderComment } from './head.ts';
import { escapeOptionsForXmlComment, explainWhatProtectionNeedsFirst } from './protection.ts';

// The usage instructions that are written into a comment at the top of configure.crm. They must not contain `--`,
// because crmsh stores comments as XML comments, where `--` is not allowed.
const usageInstructions = [
  'To try this file in a shadow CIB, run: crm cib new kp2pcm, then crm -c kp2pcm configure load update configure.crm',
  'To load it, run: crm configure load update configure.crm. To load it while Keepalived still holds the ' +
    'VIPs, run crm configure property maintenance-mode=true first.',
];

/**
 * Renders configure.crm for `crm configure load update`. It contains the same configuration that the plan's pcs
 * commands create, except for the parameters that older releases of IPaddr2 lack.
 */
export function renderCrmshConfiguration(plan: Plan): string {
  const { resources, constraints, fencingLevels, alerts } = removeParametersOfNewerAgents(plan);
  const { colocations, orders } = listColocationsAndOrders(plan);
  const { settings, instructions } = separateWeakeningProperties(plan);
  const addOriginComment = ({ origin }: { readonly origin: Origin }, ...lines: string[]) => [
    formatComment(formatReasonWithConfigLines(origin)),
    ...lines,
  ];
  const blocks = [
    ...(settings.length > 0 ? [formatCrmshStatement(['property', ...settings])] : []),
    ...resources.map((resource) => addOriginComment(resource, ...renderResource(resource))),
    ...constraints.map((constraint) => addOriginComment(constraint, renderLocationConstraint(constraint))),
    ...colocations.map((colocation) =>
      addOriginComment(
        colocation,
        `colocation ${colocation.id} ${colocation.score}: ${colocation.resource} ${colocation.with}${colocation.withRole ? `:${colocation.withRole}` : ''}`,
      ),
    ),
    ...orders.map((order) => {
      const { id, first, second, action, secondAction = action, strength, symmetrical } = order;
      const rest = symmetrical ? '' : ' symmetrical=false';
      return addOriginComment(
        order,
        `order ${id} ${strength}: ${first}:${action} ${second}:${secondAction}${rest}`,
      );
    }),
    ...(fencingLevels.length > 0 ? [renderFencingTopology(fencingLevels)] : []),
    // Alerts are written as XML, because the alert syntax of crmsh cannot set the IDs of recipients.
    ...alerts.map((alert) => addOriginComment(alert, embedXmlInCrmshStatement(renderAlertXml(alert)))),
  ];
  const head = renderHeaderComment(plan, [
    ...escapeOptionsForXmlComment(explainWhatProtectionNeedsFirst(plan, 'crmsh')),
    ...instructions,
    ...usageInstructions,
    explainHowToSetCorosyncTimers(plan, 'crmsh'),
    ...explainOmittedParameters(plan),
  ]).map(formatComment);
  return `${[head, ...blocks].map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

/** configure.crm cannot test what the cluster has, so it lacks the properties that turn fencing or quorum off. */
function separateWeakeningProperties(plan: Plan): { settings: string[]; instructions: HeaderParagraph[] } {
  const { forUnfencedCluster, quorumPolicy } = groupPropertiesByCluster(plan);
  const weakening = [...forUnfencedCluster, ...quorumPolicy.filter(({ value }) => value === 'ignore')];
  const format = ({ name, value }: Property): string => `${name}=${quoteForCrmsh(value)}`;
  const settings = plan.properties.filter((property) => !weakening.includes(property)).map(format);
  if (weakening.length === 0) return { settings, instructions: [] };
  return {
    settings,
    instructions: [
      'PROPERTIES: this file does not turn off the fencing or the quorum policy of a cluster. Only on a new ' +
        'cluster that has neither, run this command first:',
      { command: `crm configure property ${weakening.map(format).join(' ')}` },
    ],
  };
}

function renderResource(resource: Resource): string[] {
  if (resource.kind === 'primitive') return renderPrimitive(resource);
  const { kind, id, meta } = resource;
  const inside = kind === 'group' ? resource.members.join(' ') : resource.of;
  return formatCrmshStatement([`${kind} ${id} ${inside}`, formatKeywordWithParameters('meta', meta)]);
}

function renderPrimitive(resource: Primitive): string[] {
  const { id, agent, attributes, attributesOnNodes = [], meta } = resource;
  const values = [{ attributes }, ...attributesOnNodes].flatMap((parameterSet) =>
    Object.values(parameterSet.attributes),
  );
  if (!values.every(canWriteInCrmshSyntax)) return [embedXmlInCrmshStatement(renderPrimitiveXml(resource))];
  return formatCrmshStatement([
    `primitive ${id} ${agent}`,
    formatKeywordWithParameters('params', attributes),
    ...attributesOnNodes.map((onNode) =>
      formatKeywordWithParameters(`params 1: rule #uname eq ${onNode.node}`, onNode.attributes),
    ),
    ...listOperationsWithDefaults(resource).map(({ name, options }) =>
      formatKeywordWithParameters(`op ${name}`, options),
    ),
    formatKeywordWithParameters('meta', meta),
  ]);
}

function renderLocationConstraint(constraint: Constraint): string {
  const { id, resource, kind, node } = constraint;
  const [score] = Object.values(getScoreOptionOfConstraint(constraint));
  if (kind === 'prefers' || kind === 'avoids') return `location ${id} ${resource} ${score}: ${node}`;
  // crmsh has no syntax for the condition "(A or B) and #uname eq NODE", so such a location rule is written as XML.
  if (kind === 'unreported' && node !== undefined && constraint.attributes.length > 1)
    return embedXmlInCrmshStatement(renderLocationXml(constraint));
  const { role } = getRoleOptionOfConstraint(constraint);
  return `location ${id} ${resource} rule $id=${id}-rule${role ? ` $role=${role}` : ''} ${score}: ${formatRuleCondition(constraint)}`;
}

/** Returns a crmsh `xml` statement, which embeds raw XML for elements that crmsh has no syntax for. */
function embedXmlInCrmshStatement(lines: readonly string[]): string {
  return `xml ${encodeSpacesInXmlAttributeValues(joinIntoOneLine(lines))}`;
}

/** Returns the fencing_topology statement for all nodes. The devices of one level are separated by commas. */
function renderFencingTopology(levels: readonly FencingLevel[]): string[] {
  const parts = [...groupByKey(levels, ({ node }) => node)].map(([node, nodeLevels]) => {
    const deviceLists = nodeLevels.sort((a, b) => a.level - b.level).map(({ devices }) => devices.join(','));
    return [`${node}:`, ...deviceLists].join(' ');
  });
  return [
    ...levels.map(({ origin }) => formatComment(formatReasonWithConfigLines(origin))),
    ...formatCrmshStatement(['fencing_topology', ...parts]),
  ];
}

/** Formats a crmsh statement with each part on its own continuation line. */
function formatCrmshStatement(parts: readonly string[]): string[] {
  const lines = parts.filter((line) => line !== '');
  return lines.map(
    (line, index) => `${index === 0 ? '' : '    '}${line}${index < lines.length - 1 ? ' \\' : ''}`,
  );
}

function formatKeywordWithParameters(keyword: string, values: Readonly<Record<string, string>>): string {
  const words = Object.entries(values).map(([name, value]) => `${name}=${quoteForCrmsh(value)}`);
  return words.length > 0 ? [keyword, ...words].join(' ') : '';
}

/**
 * Formats a comment for configure.crm. Double hyphens are separated, because crmsh stores the text as an XML comment. A
 * trailing backslash gets a dot after it, because it would otherwise continue the line.
 */
function formatComment(text: string): string {
  return `# ${escapeHyphensForXmlComment(text)}`.replace(/\\$/, '\\ .').trimEnd();
}

/**
 * True if crmsh can store a parameter value without corrupting it. crmsh 4.4 corrupts two kinds of value:
 * - If a backslash comes before a closing quote, the backslash is lost.
 * - If a value has non-ASCII characters, crmsh parses it as XML and drops everything after a double quote.
 */
export function canCrmshStoreValueIntact(text: string): boolean {
  if (/^[ -~]*$/.test(text)) return !/\\$|\\"/.test(text);
  return /^[^"&<>\\\p{C}\p{Zl}\p{Zp}]*$/u.test(text);
}

/**
 * True if a value can be written in crmsh's own syntax instead of as XML. That excludes non-ASCII characters, which
 * crmsh would turn into XML character references.
 */
function canWriteInCrmshSyntax(text: string): boolean {
  return canCrmshStoreValueIntact(text) && /^[ -~]*$/.test(text);
}

/** Quotes a text as one word for crmsh, which splits lines like a shell but does not expand anything. */
function quoteForCrmsh(text: string): string {
  if (!canWriteInCrmshSyntax(text)) throw new RangeError('a word for crmsh holds what crmsh does not keep');
  return quoteText(text);
}

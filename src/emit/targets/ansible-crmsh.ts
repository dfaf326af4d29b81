// The Ansible role ha_cluster runs pcs on most systems, and crmsh on SLES. Its tasks for crmsh (version 1.32.1) read
// some variables in another way. This file has the values that must therefore differ between the two programs.

import type { AttributeRule } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { quoteYaml } from '../escaped-text.ts';
import { formatRuleCondition } from './cib.ts';

/** A text or a list that Ansible selects by the program that the role uses. */
export class ValueByShell {
  private readonly pcs: string | readonly string[];
  private readonly crmsh: string | readonly string[];

  constructor(pcs: string | readonly string[], crmsh: string | readonly string[]) {
    this.pcs = pcs;
    this.crmsh = crmsh;
  }

  /** Returns the value as a YAML scalar with a Jinja expression. */
  render(): string {
    const [pcs, crmsh] = [this.pcs, this.crmsh].map(quoteForJinja);
    return quoteYaml(`{{ ${crmsh} if ha_cluster_pacemaker_shell == 'crmsh' else ${pcs} }}`);
  }
}

/**
 * Quotes a text or a list as a Jinja literal. The texts consist of IDs, node names and attribute names. Releases of
 * Ansible disagree about escapes in a literal, so a text that would need one is a bug.
 */
function quoteForJinja(value: string | readonly string[]): string {
  if (typeof value !== 'string') return `[${value.map(quoteForJinja).join(', ')}]`;
  if (/[^ -~]|["\\{}]/.test(value)) throw new RangeError('a text for Jinja would need an escape');
  return value.includes("'") ? `"${value}"` : `'${value}'`;
}

/** Returns the keys `rule` and `options` of a location constraint with a rule. */
export function convertRuleForBothShells(rule: AttributeRule) {
  const condition = formatRuleCondition(rule);
  const select = (pcs: string, crmsh: string) => (pcs === crmsh ? pcs : new ValueByShell(pcs, crmsh));
  // For crmsh, the role passes the rule to a shell without quotes, where `#uname` would begin a comment. It also puts
  // no space between the score and the rule. pcs ignores that space.
  const formatRule = (crmsh: string) =>
    select(` ${condition}`, ` ${crmsh.split(' ').map(quoteText).join(' ')}`);
  if (rule.kind !== 'score-attribute')
    return {
      rule: formatRule(splitNestedCondition(rule)),
      options: [{ name: 'score', value: `${rule.score}` }],
    };
  // crmsh takes the name of an attribute in the place of the score.
  const name = new ValueByShell('score-attribute', 'score');
  return isScoreAttributeChangedByRole(rule)
    ? {
        rule: formatRule(`${condition} rule ${rule.attribute}: ${condition}`),
        options: [{ name, value: new ValueByShell(rule.attribute, '0') }],
      }
    : { rule: formatRule(condition), options: [{ name, value: rule.attribute }] };
}

/** The role writes a score in lower case and shortens `infinity`. Such a name goes into a second rule instead. */
function isScoreAttributeChangedByRole(rule: AttributeRule): boolean {
  return rule.kind === 'score-attribute' && /[A-Z]|infinity/.test(rule.attribute);
}

/**
 * crmsh has no syntax for "(A or B) and #uname eq NODE". Such a condition becomes several rules, of which at most one
 * applies, so that the score counts once.
 */
function splitNestedCondition(rule: Exclude<AttributeRule, { kind: 'score-attribute' }>): string {
  if (rule.kind !== 'unreported' || rule.node === undefined) return formatRuleCondition(rule);
  return rule.attributes
    .map((attribute, index) => {
      const earlier = rule.attributes.slice(0, index).map((name) => `defined ${name} and `);
      return earlier.join('') + formatRuleCondition({ ...rule, attributes: [attribute] });
    })
    .join(` rule ${rule.score}: `);
}

/** True if crmsh gets several rules for one constraint. Pacemaker 3 no longer accepts that. */
export function needsSeveralRulesInCrmsh(rule: AttributeRule): boolean {
  const isNested = rule.kind === 'unreported' && rule.node !== undefined && rule.attributes.length > 1;
  return isNested || isScoreAttributeChangedByRole(rule);
}

/**
 * Returns the devices of a fencing level. For crmsh, the role would make a level of each item. A node with two power
 * supplies would then count as fenced after only one was switched off.
 */
export function listDevicesForBothShells(devices: readonly string[]): string[] | ValueByShell {
  return devices.length > 1 ? new ValueByShell(devices, [devices.join(',')]) : [...devices];
}

/** The encryption that pcs sets by default. For crmsh, the role leaves Corosync's traffic unencrypted without it. */
export const encryptionForBothShells = [
  { name: new ValueByShell('cipher', 'crypto_cipher'), value: 'aes256' },
  { name: new ValueByShell('hash', 'crypto_hash'), value: 'sha256' },
];

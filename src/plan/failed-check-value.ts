import type { AttributeRule } from './plan.ts';

/**
 * Takes a location rule that reads the node attribute of a health check. Returns the attribute value that means "the
 * check has failed": '0', '1' or '-INFINITY'.
 */
export function getValueThatMeansCheckFailed(rule: Exclude<AttributeRule, { kind: 'unreported' }>): string {
  // With `score-attribute`, the value that a health check reports is used directly as the location score. So a failed
  // check reports -INFINITY, which bans the node.
  if (rule.kind === 'score-attribute') return '-INFINITY';
  const comparedValue = rule.operation === 'lt' ? '0' : rule.value;
  // A health check writes 0 or 1 to a node attribute, and a location rule tests for one of these values. To find out
  // which value means "check failed", look at the rule's score. A rule like "score -20 if the value is 0" is a penalty,
  // so 0 means failed. A rule like "score +20 if the value is 1" is a bonus, so 1 means healthy and 0 means failed.
  if (rule.score === '-INFINITY' || rule.score < 0) return comparedValue;
  return comparedValue === '0' ? '1' : '0';
}

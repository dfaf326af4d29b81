/** The fields of a plan that have sentences of kp2pcm. */
const proseKeys = new Set(['detail', 'help', 'instruction', 'reason', 'wayOut', 'why']);

/** Up to 0.5.0, the manual had no folders. This function gives each page that a plan cites its present path. */
export function addFoldersOfPages<Plan>(plan: Plan): Plan {
  return JSON.parse(JSON.stringify(plan), (key, value: unknown) =>
    proseKeys.has(key) && typeof value === 'string'
      ? value
          .replace(/(?<![\w/.-])docs\/((?:database|fencing|nfs|services)\.md)\b/g, 'docs/guide/$1')
          .replace(
            /(?<![\w/.-])docs\/((?:companion|config-format|keywords|mapping|rules)\.md)\b/g,
            'docs/reference/$1',
          )
      : value,
  );
}

/**
 * Brings the arguments that kp2pcm.sha256 records to today's form. Up to 1.0.0, they can have `--addresses`. Its values
 * `list` and `migrating` selected the fast profile. They can also have `--plain`, which selected other scripts for the
 * same cluster.
 */
export function upgradeStoredArguments(words: readonly string[]): string[] {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const options = words.slice(0, end).filter((word) => word !== '--plain');
  const hasProfile = options.some((word) => word.startsWith('--agents'));
  const upgraded = options.flatMap((word) => {
    const [, form] = /^--addresses=(single|list|migrating)$/.exec(word) ?? [];
    if (form === undefined) return word;
    return form === 'single' || hasProfile ? [] : '--agents=fast';
  });
  return [...upgraded, ...words.slice(end)];
}

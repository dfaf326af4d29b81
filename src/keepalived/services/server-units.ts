import type { DataScript } from '../node-configuration.ts';

/** The systemd units of the servers that a promotable agent starts by itself, without systemd. */
const serverUnits: readonly (readonly [DataScript['target'], RegExp])[] = [
  ['PostgreSQL', /^postgres(?:ql)?(?:[@-][\w.-]*)?$/],
  ['Redis', /^(?:redis|valkey)(?:-server)?$/],
  ['DRBD', /^drbd$/],
];

export function findProductOfUnit(unit: string): DataScript['target'] | undefined {
  return serverUnits.find(([, pattern]) => pattern.test(unit.replace(/\.service$/, '')))?.[0];
}

/** Returns the product whose unit a command starts or stops, or whose state it asks systemd for. */
export function findCommandAboutServerUnit([program = '', ...words]: readonly string[]):
  | { readonly target: DataScript['target']; readonly onlyAsks: boolean }
  | undefined {
  const name = program.replace(/.*\//, '');
  const isInitScript = /^\/etc\/(?:rc\.d\/)?init\.d\//.test(program);
  if (!isInitScript && name !== 'systemctl' && name !== 'service') return undefined;
  const [target] = [...(isInitScript ? [name] : []), ...words].flatMap(
    (word) => findProductOfUnit(word) ?? [],
  );
  const changes = words.some((word) => /^(?:start|stop|kill|(?:try-)?restart)$/.test(word));
  const asks = words.some((word) => /^(?:is-active|is-failed|status|show)$/.test(word));
  return target && (changes || asks) ? { target, onlyAsks: !changes } : undefined;
}

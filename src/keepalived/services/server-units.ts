import type { DataScript } from '../node-configuration.ts';
import type { RunningServer } from '../node-facts.ts';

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
export function findCommandAboutServerUnit(
  [program = '', ...words]: readonly string[],
  findProduct = findProductOfUnit,
): { readonly target: DataScript['target']; readonly onlyAsks: boolean } | undefined {
  const name = program.replace(/.*\//, '');
  const isInitScript = /^\/etc\/(?:rc\.d\/)?init\.d\//.test(program);
  if (!isInitScript && name !== 'systemctl' && name !== 'service') return undefined;
  const [target] = [...(isInitScript ? [name] : []), ...words].flatMap((word) => findProduct(word) ?? []);
  const changes = words.some((word) => /^(?:start|stop|kill|(?:try-)?restart)$/.test(word));
  const asks = words.some((word) => /^(?:is-active|is-failed|status|show)$/.test(word));
  return target && (changes || asks) ? { target, onlyAsks: !changes } : undefined;
}

/** Finds the running database whose unit a command asks systemd about. The facts have the unit, whatever its name. */
export function findCheckOfCollectedUnit(
  words: readonly string[],
  servers: readonly RunningServer[],
): Pick<DataScript, 'target' | 'unit'> | undefined {
  return servers.flatMap(({ product, unit = '' }) => {
    const name = unit.replace(/\.service$/, '');
    const target = name === '' ? undefined : findProductOfUnit(product.toLowerCase());
    const found = findCommandAboutServerUnit(words, (word) =>
      word === name || word === unit ? target : undefined,
    );
    return found?.onlyAsks ? [{ target: found.target, unit: name }] : [];
  })[0];
}

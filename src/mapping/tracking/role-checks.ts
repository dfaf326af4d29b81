import { getCheckNameInResourceId } from '../../plan/element-ids.ts';
import type { RoleCheck } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { getEffectiveTrackEntries } from '../model/tracking.ts';
import type { RuleContext } from '../rule.ts';

/** Lists the checks that, according to kp2pcm.yaml, fail on some nodes by design. */
export function listRoleChecks({ checks, options }: RuleContext): RoleCheck[] {
  const declared = new Map(
    options.companion?.checks?.map((entry) => [entry.name.value, entry['succeeds-on']]),
  );
  const all = [...checks.scripts, ...checks.files, ...checks.processes];
  const names = new Set(all.map(({ name }) => name));
  return all.flatMap(({ name, variants }) => {
    const [first] = variants;
    const aliases = variants
      .map(({ id }) => getCheckNameInResourceId(id))
      .filter((alias) => !names.has(alias));
    const succeedsOn = [name, ...aliases]
      .map((key) => declared.get(key))
      .find((value) => value !== undefined);
    return first && succeedsOn ? [{ name, attribute: first.attribute, succeedsOn }] : [];
  });
}

const roleWords: Readonly<Record<RoleCheck['succeedsOn'], RegExp>> = {
  'some-nodes': /\b(?:replica|slave|secondary|standby|follower|read ?only)\b/,
  'one-node': /\b(?:primary|master|leader|writ(?:e?able|er))\b/,
};

/** Finds the tracked checks whose name suggests a role, such as `is_primary`, so that `kp2pcm init` can propose them. */
export function guessRoleChecks(groups: readonly MovingGroup[]): Map<string, RoleCheck['succeedsOn']> {
  const effects = groups.flatMap(({ source }) => getEffectiveTrackEntries(source).effects);
  return new Map(
    effects.flatMap(({ kind, name }) => {
      if (kind === 'interface' || kind === 'bfd') return [];
      const words = name.replace(/(?<=[a-z])(?=[A-Z])|[\d_]/g, ' ').toLowerCase();
      const succeedsOn = (['some-nodes', 'one-node'] as const).find((key) => roleWords[key].test(words));
      return succeedsOn ? [[name, succeedsOn] as const] : [];
    }),
  );
}

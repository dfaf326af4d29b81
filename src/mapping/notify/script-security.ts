import type { NeededScript } from '../../plan/plan.ts';
import { fatesOf, globalLines } from '../contribution.ts';
import { neededScripts } from '../needed-scripts.ts';
import type { Rule } from '../rule.ts';

export const scriptSecurity: Rule = {
  name: 'script-security',
  sentence: 'enable_script_security is not needed where root runs nothing but programs of packages',
  apply(context) {
    if (neededScripts(context).some(isRootsOwn)) return {};
    return {
      fates: fatesOf(
        context.cluster.configurations.flatMap((node) => globalLines(node, 'enable_script_security')),
        'not-needed',
        'Keepalived refused to run a script as root that other users can write: here root runs only programs of packages, or none.',
      ),
    };
  },
};

/** Whether root runs a script that no package brings, so that somebody else may be able to write it. */
export function isRootsOwn({ user = 'root', access, path }: NeededScript): boolean {
  return user === 'root' && access !== 'look' && !/^\/(?:usr\/)?s?bin\//.test(path);
}

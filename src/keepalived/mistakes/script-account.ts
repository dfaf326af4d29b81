import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import type { NodeConfiguration, ScriptUser } from '../node-configuration.ts';
import { serverScripts } from '../tracking/acting-scripts.ts';
import { type BoundDirective, childrenNamed } from '../words/bound-directive.ts';

interface Called {
  readonly user?: ScriptUser | undefined;
  readonly from: BoundDirective;
}

/** Script security without script_user: all scripts depend on an account that no package makes. One message for the file. */
export function scriptAccount(
  configuration: NodeConfiguration,
  idle: ReadonlySet<BoundDirective>,
): Diagnostic | [] {
  const { scriptUser } = configuration.globals;
  if (scriptUser?.from?.directive.words[0].value !== 'enable_script_security') return [];
  const { user: account } = scriptUser.value;
  const without = (scripts: readonly Called[]) =>
    scripts.filter(({ user, from }) => user?.user === account && !idle.has(from));
  const moving = without(vrrpScripts(configuration));
  const scripts = [...moving, ...without(checkerScripts(configuration))];
  const [first] = scripts;
  if (!first) return [];
  const after =
    moving.length > 0
      ? 'After the migration each that is still a script runs as this account too, and then migrate.sh changes nothing while a node lacks it.'
      : 'After the migration the checkers do the same.';
  return report(keepalivedFindings.notRunToday, {
    summary: `Keepalived runs ${scripts.length === 1 ? 'this script' : `${scripts.length} scripts`} only if the account ${account} exists`,
    detail: `enable_script_security is set, and no user is named. Without the account Keepalived drops such scripts: a check does not count, and a notify script does not run.`,
    after,
    at: (childrenNamed(first.from, 'script', 'misc_path')[0] ?? first.from).directive.span,
    help: `\`id ${account}\` on each node shows whether they have ever run; if not, name a user in script_user to let them run from now on, or delete them`,
  });
}

function vrrpScripts({ scripts, globals, instances, syncGroups }: NodeConfiguration): Called[] {
  const { startupScript, shutdownScript, notifyFifo, vrrpNotifyFifo } = globals;
  const ofAll = [startupScript, shutdownScript, notifyFifo.script, vrrpNotifyFifo.script];
  return [
    ...scripts.map(({ user, directive }) => ({ user, from: directive })),
    ...[...instances, ...syncGroups].flatMap(({ notifyScripts }) => notifyScripts),
    ...ofAll.flatMap((script) => script ?? []),
  ];
}

function checkerScripts({ virtualServers }: NodeConfiguration): Called[] {
  const checks = virtualServers.flatMap(({ realServers }) => realServers.flatMap(({ checkers }) => checkers));
  return [
    ...virtualServers.flatMap(serverScripts),
    ...checks.flatMap((check) =>
      check.kind === 'MISC_CHECK' ? { user: check.user, from: check.directive } : [],
    ),
  ];
}

import type { NotifyScript } from '../keepalived/node-configuration.ts';
import {
  getPathOfUserScriptRunByCommand,
  listExecutedFiles,
  listVirtualServerScripts,
} from '../keepalived/services/script-files.ts';
import { findLinesByKeyword } from '../keepalived/words/bound-directive.ts';
import { type NeededScript, toSourcePosition } from '../plan/plan.ts';
import { explainLinesInReport, findGlobalDefsLines } from './contribution.ts';
import { findVrrpBlocksWithNotifications, listNotifyFifos } from './model/notify-owners.ts';
import type { Rule, RuleContext } from './rule.ts';

/**
 * Lists the script files that each node needs for track scripts, notify scripts and FIFO scripts. The migration does
 * not install these files, so they must already exist.
 */
export function findScriptFilesRequiredOnNodes({
  cluster,
  groups,
  checks,
  services,
}: RuleContext): NeededScript[] {
  const found = new Map<string, NeededScript>();
  const secured = cluster.configurations.filter(({ globals }) => globals.hasScriptSecurity);
  const securedNodes = new Set(secured.map(({ node }) => node));
  const recordScript = (
    node: string,
    { argv, user, from }: Pick<NotifyScript, 'argv' | 'user' | 'from'>,
    files: readonly Pick<NeededScript, 'path' | 'access'>[] = listExecutedFiles(argv),
  ) => {
    for (const { path, access } of files) {
      const key = JSON.stringify([node, path, access, user]);
      const place = toSourcePosition(from.directive.span);
      // Keepalived tests only the first word of a command, and not the script behind an interpreter or a wrapper.
      const mustBeSafe = securedNodes.has(node) && access === 'run' && path === argv[0];
      const known = found.get(key) ?? { node, path, access, ...user, from: place };
      found.set(key, { ...known, ...(mustBeSafe && { mustBeSafe }) });
    }
  };
  const tracked = new Set(checks.scripts.map(({ name }) => name));
  for (const { node, scripts } of cluster.configurations)
    for (const script of scripts)
      if (tracked.has(script.name))
        recordScript(node, {
          ...script,
          from: findLinesByKeyword(script.directive, 'script')[0] ?? script.directive,
        });
  for (const { members } of findVrrpBlocksWithNotifications(cluster, groups, services.replaced))
    for (const { node, configured } of members)
      for (const script of configured.scripts) recordScript(node, script);
  for (const configuration of cluster.configurations)
    for (const { script } of listNotifyFifos(configuration))
      if (script) recordScript(configuration.node, script);
  for (const { node, globals } of secured)
    for (const script of [globals.startupScript, globals.shutdownScript])
      if (script) recordScript(node, script);
  // Also record the scripts of LVS virtual servers, such as notify_down, although Pacemaker does not run them.
  // migrate.sh searches them for commands that start or stop Keepalived.
  for (const { node, virtualServers } of cluster.configurations)
    for (const script of virtualServers.flatMap(listVirtualServerScripts))
      recordScript(
        node,
        { ...script, user: undefined },
        listExecutedFiles(script.argv).flatMap(({ path }) =>
          getPathOfUserScriptRunByCommand([path]) === path ? { path, access: 'look' } : [],
        ),
      );
  return [...found.values()];
}

export const scriptSecurity: Rule = {
  name: 'script-security',
  sentence: 'enable_script_security is not needed if the cluster runs no scripts',
  translateToPacemaker(context) {
    if (findScriptFilesRequiredOnNodes(context).length > 0) return {};
    return {
      outcomes: explainLinesInReport(
        context.cluster.configurations.flatMap((node) => findGlobalDefsLines(node, 'enable_script_security')),
        'not-needed',
        'Keepalived refused to run a script as root if other users could modify it. ' +
          'The cluster runs none of your scripts.',
      ),
    };
  },
};

/**
 * True if a script runs as root and is outside the system's bin directories.
 */
export function isCustomScriptRunAsRoot({ user = 'root', access, path }: NeededScript): boolean {
  return user === 'root' && access !== 'look' && !/^\/(?:usr\/)?s?bin\//.test(path);
}

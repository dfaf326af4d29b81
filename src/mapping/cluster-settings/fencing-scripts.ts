import { type Diagnostic, defineMessageTypes, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { FencingScript } from '../../keepalived/node-configuration.ts';
import { formatFileAndLine } from '../../plan/plan.ts';
import { isNotifyEventSupported } from '../model/moving-group.ts';
import { isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';

export const fencingScriptFindings = defineMessageTypes({
  scriptFences: `KP636 warning: a script powers off another machine
    The script seems to fence the other node. The cluster would run it without knowing that, also at a planned move,
    a failback or the drill. It would then cut the power of a healthy member. Describe the same device under \`fencing\`
    in kp2pcm.yaml, so that Pacemaker uses it only for a failed node. Then make the script skip the command while
    Pacemaker runs, which keeps the protection for a rollback. If the machine is no node of the cluster, accept the warning.`,
  fencingIsLost: `KP637 warning: the cluster loses the fencing that a script does today
    The script powers off another machine, but the cluster does not run it, and has no fencing of its own.
    Describe the same device under \`fencing\` in kp2pcm.yaml. See docs/guide/fencing.md.`,
});

export const fencingInScripts: Rule = {
  name: 'fencing in scripts',
  sentence:
    'a script that powers off another machine gets a warning, because only Pacemaker may fence a member of the cluster',
  translateToPacemaker(context) {
    const scripts = context.cluster.configurations.flatMap(({ fencingScripts = [] }) => fencingScripts);
    const distinct = [...groupByKey(scripts, ({ what }) => what).values()];
    return { diagnostics: distinct.flatMap(([script]) => warnOfFencingScript(script, context)) };
  },
};

function warnOfFencingScript(
  { what, notify, program, from, at }: FencingScript,
  context: RuleContext,
): Diagnostic | [] {
  const summary = `${what} can power off another machine with ${program}`;
  const place = at ? `The command is at ${formatFileAndLine(at)}. ` : '';
  const addDevice = 'describe the device under fencing in kp2pcm.yaml';
  const hasFencing = isFencingEnabled(context);
  if (!notify || (isNotifyEventSupported(notify) && !context.services.replaced.has(notify)))
    return report(fencingScriptFindings.scriptFences, {
      summary,
      detail: `${place}The cluster runs the script too, so each move of the VIPs can cut the power of a healthy node. That includes the drill.`,
      at: from.directive.span,
      help: `${hasFencing ? '' : `${addDevice}; `}let the script skip the command while Pacemaker runs (systemctl is-active pacemaker), and then accept this warning`,
    });
  if (hasFencing) return [];
  return report(fencingScriptFindings.fencingIsLost, {
    summary: `${summary}, and nothing in the cluster replaces that`,
    detail: `${place}The cluster does not run the script, and has no fencing.`,
    at: from.directive.span,
    help: addDevice,
  });
}

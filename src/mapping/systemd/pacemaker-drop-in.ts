import { runIfSafeText, runWithSecretsText } from '../../../templates/agents/index.ts';
import { listSecretPlaceholders } from '../../keepalived/command-secrets.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import type { PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd } from '../../shell/quote-text.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { explainLinesInReport, findGlobalDefsLines, type RuleOutcome } from '../contribution.ts';
import type { Rule } from '../rule.ts';

export const processScripts: Rule = {
  name: 'process-scripts',
  sentence:
    'startup_script, shutdown_script and the startup delays become commands in a systemd drop-in for pacemaker.service',
  translateToPacemaker({ cluster }) {
    const { configurations, nodes } = cluster;
    const nodeFiles = configurations.flatMap((configuration) =>
      buildPacemakerDropIn(configuration).map((file) => ({ node: configuration.node, ...file })),
    );
    const isShared =
      nodeFiles.length === nodes.length &&
      nodeFiles.every(({ content }) => content === nodeFiles[0]?.content);
    return {
      // If every node gets the same systemd drop-in, the plan lists the drop-in only once.
      files: [
        ...[securityTest, secretsInserter].filter(({ path }) =>
          nodeFiles.some(({ content }) => content.includes(path)),
        ),
        ...(isShared ? configurations.slice(0, 1).flatMap(buildPacemakerDropIn) : nodeFiles),
      ],
      outcomes: cluster.configurations.flatMap((node) => [
        ...describeStartupAndShutdownScripts(node),
        ...recordHowStartupDelayWasTranslated(node),
      ]),
    };
  },
};

const dropInPath = '/etc/systemd/system/pacemaker.service.d/kp2pcm.conf';

/** This program lies beside the drop-in that calls it. systemd reads only the files there that end in .conf. */
const securityTest: PlanFile = {
  path: '/etc/systemd/system/pacemaker.service.d/kp2pcm-run-if-safe',
  mode: '0644',
  content: runIfSafeText,
  why: 'applies enable_script_security to startup_script and shutdown_script',
};

const secretsInserter: PlanFile = {
  path: '/etc/systemd/system/pacemaker.service.d/kp2pcm-run-with-secrets',
  mode: '0644',
  content: runWithSecretsText,
  why: 'puts the stored passwords into startup_script and shutdown_script',
};

/** The default start timeout of pacemaker.service, which also covers the ExecStartPre commands. */
const unitTimeoutSeconds = 60;

/**
 * Returns a systemd drop-in for pacemaker.service that replaces Keepalived's startup_script, shutdown_script and
 * startup delays. Returns an empty list if the node uses none of these settings.
 * The drop-in delays only Pacemaker, not Corosync. During the delay, the node therefore counts towards the quorum but
 * runs no resources.
 */
function buildPacemakerDropIn({ globals }: NodeConfiguration): PlanFile[] {
  const { startupScript, shutdownScript, hasScriptSecurity } = globals;
  const delay = Math.ceil(globals.startupDelayMs.value / 1000);
  const afterBoot = Math.ceil(globals.delayAfterBootMs.value / 1000);
  const remaining = `read -r up rest </proc/uptime; left=$((${afterBoot} - \${up%%.*})); [ "$left" -le 0 ] || exec /usr/bin/sleep "$left"`;
  const commands = {
    startup_script:
      startupScript && `ExecStartPre=-${formatScriptAsSystemdCommand(startupScript, hasScriptSecurity)}`,
    vrrp_startup_delay: delay > 0 && `ExecStartPre=/usr/bin/sleep ${delay}`,
    vrrp_delay_after_boot: afterBoot > 0 && `ExecStartPre=/bin/sh -c ${quoteForSystemd(remaining)}`,
    shutdown_script:
      shutdownScript && `ExecStopPost=-${formatScriptAsSystemdCommand(shutdownScript, hasScriptSecurity)}`,
  };
  const usedCommands = Object.entries(commands).filter(([, command]) => command);
  if (usedCommands.length === 0) return [];
  const neededSeconds = (startupScript?.timeoutSeconds ?? 0) + delay + afterBoot;
  const isLong = neededSeconds > unitTimeoutSeconds / 2;
  const lines = [
    ...(isLong ? [`TimeoutStartSec=${neededSeconds + unitTimeoutSeconds}`] : []),
    ...usedCommands.map(([, command]) => command),
  ];
  const keywordList = joinWithAnd(usedCommands.map(([keyword]) => keyword));
  const content = [`# Keepalived's ${keywordList}.`, '[Service]', ...lines, ''].join('\n');
  const why = `replaces Keepalived's ${keywordList} when Pacemaker starts and stops`;
  return [{ path: dropInPath, mode: '0644', content, why }];
}

function recordHowStartupDelayWasTranslated({ globals }: NodeConfiguration): RuleOutcome[] {
  const reason =
    `A drop-in for pacemaker.service on this node (${dropInPath}) delays the start of Pacemaker by the ` +
    'same time. During the delay, the node is a member of the cluster but takes no VIP.';
  return [globals.startupDelayMs, globals.delayAfterBootMs].flatMap(({ value, from }) =>
    value > 0
      ? explainLinesInReport([from], 'equivalent', reason)
      : explainLinesInReport([from], 'not-needed', 'The delay is 0, so there is nothing to wait for.'),
  );
}

/**
 * Formats the command with which systemd runs Keepalived's startup_script or shutdown_script, using the configured user
 * and timeout. The caller must put `-` before the command, so that systemd ignores a failure as Keepalived did.
 */
function formatScriptAsSystemdCommand(
  script: NonNullable<NodeConfiguration['globals']['startupScript']>,
  hasScriptSecurity: boolean,
): string {
  const { argv, user, timeoutSeconds } = script;
  const account = user && [
    ...['/usr/sbin/runuser', '-u', user.user],
    ...(user.group === undefined ? [] : ['-g', user.group]),
    '--',
  ];
  const test = hasScriptSecurity ? ['/bin/sh', securityTest.path] : [];
  const inserter = listSecretPlaceholders(argv.join(' ')).length > 0 ? ['/bin/sh', secretsInserter.path] : [];
  const words = [
    ...inserter,
    ...(account ?? []),
    '/usr/bin/timeout',
    String(timeoutSeconds),
    ...test,
    ...argv,
  ];
  return words.map((word) => (/^[\w./-]+$/.test(word) ? word : quoteForSystemd(word))).join(' ');
}

function describeStartupAndShutdownScripts(configuration: NodeConfiguration): RuleOutcome[] {
  const { globals } = configuration;
  return (['startup', 'shutdown'] as const).flatMap((when) => {
    const script = when === 'startup' ? globals.startupScript : globals.shutdownScript;
    const timeouts = findGlobalDefsLines(configuration, `${when}_script_timeout`);
    if (!script) return explainLinesInReport(timeouts, 'not-needed', 'There is no script for this timeout.');
    const moment = when === 'startup' ? 'before Pacemaker starts' : 'after Pacemaker has stopped';
    const reason = `A drop-in for pacemaker.service on this node (${dropInPath}) runs the script ${moment}, with the same timeout.`;
    return explainLinesInReport([script.from, ...timeouts], 'equivalent', reason);
  });
}

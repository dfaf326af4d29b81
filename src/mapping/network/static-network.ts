import {
  getIpv6PreferredLifetime,
  isAddressRejectedByKernel,
} from '../../keepalived/instances/virtual-address.ts';
import type { NodeConfiguration, VirtualAddress } from '../../keepalived/node-configuration.ts';
import { findLinesByKeyword, walkDirectiveTree } from '../../keepalived/words/bound-directive.ts';
import type { PlanFile } from '../../plan/plan.ts';
import { staticScriptPath } from '../../plan/static-network.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { explainLinesInReport } from '../contribution.ts';
import type { Rule } from '../rule.ts';
import {
  buildArgumentsForIpRule,
  buildRouteCommand,
  formatAddress,
  toIpCommandArguments,
  toIpCommandFamilyFlag,
} from './virtual-routing.ts';

const staticUnitName = 'kp2pcm-static-network.service';

export const staticEntries: Rule = {
  name: 'static-entries',
  sentence:
    'static addresses, routes and rules become a systemd unit on each node, which adds them at boot and ' +
    'restores them when they are lost',
  translateToPacemaker({ cluster }) {
    const nodeEntries = cluster.configurations.flatMap((configuration) => {
      const script = generateStaticNetworkScript(configuration);
      return script === undefined ? [] : [{ node: configuration.node, script }];
    });
    const blocks = cluster.configurations
      .flatMap(({ directives }) =>
        findLinesByKeyword({ children: directives }, 'static_ipaddress', 'static_routes', 'static_rules'),
      )
      .filter(({ verdict }) => !verdict);
    const emptyBlocks = blocks.filter(({ children }) => children.every(({ verdict }) => verdict));
    const lines = [...walkDirectiveTree(blocks)].filter(
      (line) => !line.verdict && !emptyBlocks.includes(line),
    );
    return {
      files: nodeEntries.flatMap(({ node, script }): PlanFile[] => [
        {
          path: staticScriptPath,
          mode: '0755',
          content: script,
          why: 'keeps the static addresses, routes and rules',
          node,
        },
        {
          path: `/etc/systemd/system/${staticUnitName}`,
          mode: '0644',
          content: staticUnit,
          why: 'systemd unit that runs the script for the static entries',
          node,
        },
      ]),
      outcomes: [
        ...explainLinesInReport(
          lines,
          'equivalent',
          `From the cutover on, ${staticUnitName} keeps the static addresses, routes and rules.`,
        ),
        ...explainLinesInReport(emptyBlocks, 'not-needed', 'This block has no entries, so it had no effect.'),
      ],
    };
  },
};

type StaticEntries = Pick<NodeConfiguration, 'staticAddresses' | 'staticRoutes' | 'staticRules' | 'globals'>;

/** Returns the `ip` arguments that add each static address, route and rule, in the order in which Keepalived adds them. */
function buildStaticNetworkCommands({ staticAddresses, staticRoutes, staticRules, globals }: StaticEntries) {
  return [
    ...staticAddresses
      .filter((entry) => !isAddressRejectedByKernel(entry))
      .map((entry) => ({
        words: buildAddressCommand(entry, entry.device ?? globals.defaultInterface.value),
        isTracked: !entry.noTrack,
      })),
    ...staticRoutes.map((route) => ({
      words: buildRouteCommand(route),
      isTracked: route.tracked,
    })),
    ...staticRules.map((rule) => ({
      words: [toIpCommandFamilyFlag(rule.family), 'rule', 'add', ...buildArgumentsForIpRule(rule)],
      isTracked: rule.tracked,
    })),
  ];
}

function buildAddressCommand(entry: VirtualAddress, device: string): string[] {
  const { address, prefixLength, peer, unusual } = entry;
  const localAddress = formatAddress(address);
  const lifetime = getIpv6PreferredLifetime(entry);
  return [
    ...[toIpCommandFamilyFlag(address.family), 'address', 'add'],
    ...(peer
      ? [localAddress, 'peer', `${formatAddress(peer)}/${prefixLength}`]
      : [`${localAddress}/${prefixLength}`]),
    ...['dev', device],
    ...toIpCommandArguments({
      brd: entry.broadcast,
      scope: entry.scope,
      label: entry.label,
      valid_lft: lifetime && 'forever',
      preferred_lft: lifetime,
      nodad: address.family === 'ipv6' && !unusual.includes('-nodad'),
      noprefixroute: entry.noPrefixRoute,
      home: unusual.includes('home'),
      mngtmpaddr: unusual.includes('mngtmpaddr'),
      autojoin: unusual.includes('autojoin'),
    }),
  ];
}

/**
 * Generates the script that keeps the static addresses, routes and rules of a node. Returns undefined if the node has
 * none. An update reads the entries from the installed script (static-network-update.sh), so each is on one line.
 */
export function generateStaticNetworkScript(entries: StaticEntries): string | undefined {
  const commands = buildStaticNetworkCommands(entries);
  if (commands.length === 0) return undefined;
  const lines = commands.map(
    ({ words, isTracked }) => `  ${isTracked ? 'keep' : 'once'} ${words.map(quoteText).join(' ')}`,
  );
  return `#!/bin/bash
# The program of ${staticUnitName}. Change the entries in keepalived.conf, and translate again.
#   start   adds the static addresses, routes and rules that are missing.
#   watch   also adds them again when they are lost, or when their interface comes up, as Keepalived did.

add_entries() {
${lines.join('\n')}
}

${staticProgram}`;
}

const staticProgram = `missing_file=\${RUNTIME_DIRECTORY:-/run/kp2pcm-static-network}/missing # check.sh reads this file.
added=

keep() { # IP-ARGUMENT...
  local error
  if error=$(LC_ALL=C ip "$@" 2>&1) || [[ $error == *'File exists'* || $error == *'already assigned'* ]]; then return 0; fi
  missing+="ip $* (\${error//$'\\n'/ })"$'\\n'
  return 1
}

# Keepalived does not restore an entry with no_track.
once() { if [[ $added != *"<$*>"* ]] && keep "$@"; then added+="<$*>"; fi; } # IP-ARGUMENT...

add_missing_entries() {
  local before=$missing
  missing=
  add_entries
  if [[ $missing != "$before" ]]; then echo "Missing entries: \${missing:-none}" >&2; fi
  mkdir -p "\${missing_file%/*}" && printf %s "$missing" >"$missing_file.new" && mv "$missing_file.new" "$missing_file"
}

# The kernel does not announce the routes that it deletes together with a link or an address.
print_events() { ip -o monitor label link address route rule | grep --line-buffered -E '^\\[(LINK|ADDR)]|Deleted'; }

case \${1:-} in
  start) add_missing_entries || true ;;
  watch)
    # The timeout covers a lost event, and a gateway that becomes reachable through a new route.
    while add_missing_entries || true; do
      read -r -t 10 _ || (($? > 128)) || exit 1
      sleep 0.1
      while read -r -t 0 && read -r _; do :; done
    done < <(print_events)
    ;;
  *) echo "usage: $0 start|watch" >&2 && exit 2 ;;
esac
`;

/** The unit has no ExecStop, so that an update and a rollback can stop it without removing an entry. */
const staticUnit = `[Unit]
Description=kp2pcm: keeps the static addresses, routes and rules of keepalived.conf
Wants=network-online.target
After=network-online.target keepalived.service
Before=kp2pcm-own-address.service corosync.service pacemaker.service

[Service]
ExecStartPre=${staticScriptPath} start
ExecStart=${staticScriptPath} watch
RuntimeDirectory=kp2pcm-static-network
Restart=always
RestartSec=5s

[Install]
WantedBy=multi-user.target
`;

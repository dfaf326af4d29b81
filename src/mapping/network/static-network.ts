import { groupByKey } from '../../collections/group-by-key.ts';
import {
  getIpv6PreferredLifetime,
  isAddressRejectedByKernel,
} from '../../keepalived/instances/virtual-address.ts';
import type { NodeConfiguration, VirtualAddress } from '../../keepalived/node-configuration.ts';
import { keepalivedRouteProtocol } from '../../keepalived/routing/route.ts';
import type {
  NamedNumber,
  NumberRange,
  Route,
  RoutingRule,
} from '../../keepalived/routing/routing-configuration.ts';
import { findLinesByKeyword, walkDirectiveTree } from '../../keepalived/words/bound-directive.ts';
import { getAddressBitLength } from '../../keepalived/words/ip-address.ts';
import type { PlanFile } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { explainLinesInReport, listSourcePositions } from '../contribution.ts';
import type { Rule } from '../rule.ts';
import {
  buildArgumentsForIpRule,
  buildRouteCommand,
  formatAddress,
  formatFirewallMark,
  formatNetwork,
  preferences,
  toIpCommandArguments,
  toIpCommandFamilyFlag,
} from './virtual-routing.ts';

/**
 * A static address, route or rule as a section of a systemd.network file (systemd 252). It also lists the options that
 * systemd-networkd cannot express.
 */
type NetworkdSection = ReturnType<typeof buildNetworkdSection>;

/**
 * Builds one section of a systemd.network file, such as [Route], with a `NAME=VALUE` line for each setting.
 * @param device The interface that the section belongs to, or undefined if it does not depend on an interface.
 * @param keepalivedOnlyOptions The Keepalived options that systemd-networkd lacks. If one of them is set, the generated
 * file marks the address, route or rule as NOT SUPPORTED.
 */
function buildNetworkdSection(
  title: string,
  device: string | undefined,
  settings: Readonly<Record<string, NamedNumber | boolean | undefined>>,
  keepalivedOnlyOptions: Readonly<Record<string, unknown>>,
) {
  const isGiven = ([, value]: readonly [string, unknown]) => value !== undefined && value !== false;
  const definedSettings = Object.entries(settings)
    .filter(isGiven)
    .map(([name, value]) => [name, value === true ? 'yes' : String(value)] as const);
  const unsupportedOptions = Object.entries(keepalivedOnlyOptions)
    .filter(isGiven)
    .map(([word]) => word);
  const unsafeSettings = definedSettings.filter(([, value]) => !/^[A-Za-z0-9_.:/-]+$/.test(value));
  return {
    interface: device,
    title,
    lines: definedSettings.map((pair) => pair.join('=')),
    /**
     * The reasons why a static address, route or rule cannot be written as systemd-networkd configuration. Each is an
     * option that systemd-networkd lacks, or a value with special characters that systemd-networkd might misread.
     */
    unsupported:
      unsupportedOptions.length > 0
        ? unsupportedOptions
        : unsafeSettings.map(([name, value]) => `${value} for ${name}`),
  };
}

function buildNetworkdSectionForAddress(entry: VirtualAddress, device: string): NetworkdSection {
  const { address, prefixLength, peer, broadcast, unusual } = entry;
  const isIpv6 = address.family === 'ipv6';
  const lifetime = getIpv6PreferredLifetime(entry);
  const settings = {
    Address: `${formatAddress(address)}/${prefixLength}`,
    Peer: peer && `${formatAddress(peer)}/${getAddressBitLength(peer.family)}`,
    // By default, networkd derives a broadcast address, whereas Keepalived sets none.
    Broadcast: broadcast ?? (isIpv6 || peer || prefixLength > 30 ? undefined : 'no'),
    Scope: entry.scope,
    Label: entry.label,
    PreferredLifetime: lifetime,
    DuplicateAddressDetection: isIpv6 && !unusual.includes('-nodad') && 'none',
    AddPrefixRoute: entry.noPrefixRoute && 'no',
    HomeAddress: unusual.includes('home'),
    ManageTemporaryAddress: unusual.includes('mngtmpaddr'),
    AutoJoin: unusual.includes('autojoin'),
  };
  return buildNetworkdSection('Address', device, settings, {
    [`preferred_lft ${lifetime}`]: lifetime && lifetime !== '0',
  });
}

function buildNetworkdSectionForRoute(route: Route): NetworkdSection {
  const { type, destination, gateway, table, metrics, sourceSelector, preferredSource } = route;
  const { mtu, advmss, reordering, cwnd, ssthresh, congctl, rtt, rttvar, hoplimit, window } = metrics;
  // Routes of these types discard or reject packets, or end the lookup in a table, so they have no next hop and no
  // interface.
  const isRefusal = ['blackhole', 'unreachable', 'prohibit', 'throw'].includes(type);
  const device = isRefusal ? undefined : route.device;
  const everything = destination.family === 'ipv6' ? '::/0' : '0.0.0.0/0';
  const settings = {
    Type: type !== 'unicast' && type,
    Destination: formatNetwork(destination).replace('default', everything),
    Gateway: gateway && formatAddress(gateway),
    GatewayOnLink: route.onLink,
    Source: sourceSelector && formatNetwork(sourceSelector),
    PreferredSource: preferredSource && formatAddress(preferredSource),
    Table: table !== 254 && table,
    Metric: route.metric,
    Protocol: route.protocol ?? keepalivedRouteProtocol,
    Scope: route.family === 'ipv4' && !isRefusal && (route.scope ?? 'global'),
    IPv6Preference: preferences[route.preference ?? -1],
    MTUBytes: mtu?.value,
    TCPAdvertisedMaximumSegmentSize: advmss?.value,
    InitialCongestionWindow: metrics.initcwnd,
    InitialAdvertisedReceiveWindow: metrics.initrwnd,
    QuickAck: toNetworkdBoolean(metrics.quickack),
    FastOpenNoCookie: toNetworkdBoolean(metrics.fastopenNoCookie),
  };
  return buildNetworkdSection('Route', device, settings, {
    'no interface is named': !isRefusal && device === undefined,
    nexthop: route.nexthops.length > 0,
    vrf: route.vrf,
    tos: route.tos,
    realms: route.realms,
    encap: route.encapsulation,
    expires: route.expiresSeconds,
    append: route.placement === 'append',
    ...detectUnsupportedRoutingTableName(table),
    'mtu lock': mtu?.locked,
    'advmss lock': advmss?.locked,
    ...{ reordering, cwnd, ssthresh, congctl, rtt, rttvar, rto_min: metrics.rtoMin, hoplimit, window },
    'features ecn': metrics.ecn,
  });
}

const toNetworkdBoolean = (value: number | undefined) => (value === 0 ? 'no' : value !== undefined);

function detectUnsupportedRoutingTableName(table: NamedNumber | undefined): Record<string, boolean> {
  const isKnown = typeof table !== 'string' || ['default', 'main', 'local'].includes(table);
  return { [`table ${table} by its name`]: !isKnown };
}

function buildNetworkdSectionForPolicyRule(rule: RoutingRule): NetworkdSection {
  const { source, destination, action, fwmark, tos, protocol, suppressGroup } = rule;
  const table = action.kind === 'table' ? action.table : undefined;
  const isRefusal = ['blackhole', 'unreachable', 'prohibit'].includes(action.kind);
  const settings = {
    Family: !source?.address && !destination?.address && rule.family,
    InvertRule: rule.inverted,
    From: source?.address && formatNetwork(source),
    To: destination?.address && formatNetwork(destination),
    TypeOfService: tos,
    FirewallMark: fwmark && formatFirewallMark(fwmark, String),
    IncomingInterface: rule.incomingInterface,
    OutgoingInterface: rule.outgoingInterface,
    User: formatPortOrUidRange(rule.userIds),
    IPProtocol: rule.transport,
    SourcePort: formatPortOrUidRange(rule.sourcePorts),
    DestinationPort: formatPortOrUidRange(rule.destinationPorts),
    Priority: rule.preference,
    Table: table,
    Type: isRefusal && action.kind,
    SuppressPrefixLength: rule.suppressPrefixLength,
    SuppressInterfaceGroup: suppressGroup,
  };
  return buildNetworkdSection('RoutingPolicyRule', undefined, settings, {
    [action.kind]: action.kind !== 'table' && !isRefusal,
    realms: rule.realms,
    tun_id: rule.tunnelId,
    // Report a custom `protocol` option of a policy rule as unsupported. The option records which program created the
    // rule, and systemd-networkd always sets its own value.
    protocol: protocol !== keepalivedRouteProtocol && protocol,
    [`tos ${tos} by its name`]: typeof tos === 'string',
    [`suppress_ifgroup ${suppressGroup} by its name`]: typeof suppressGroup === 'string',
    ...detectUnsupportedRoutingTableName(table),
  });
}

function formatPortOrUidRange(range: NumberRange | undefined): string | undefined {
  return range && [...new Set([range.low, range.high])].join('-');
}

/**
 * The paths of the generated script that adds the static addresses, routes and rules, and of the systemd unit that runs
 * it. No package uses these paths.
 */
const staticScriptPath = '/usr/local/sbin/kp2pcm-static-network';
const staticUnitPath = '/etc/systemd/system/kp2pcm-static-network.service';

/**
 * The directory for the suggested systemd-networkd drop-ins. They have no effect until the administrator copies them to
 * /etc/systemd/network.
 */
const networkdDirectory = '/usr/local/share/kp2pcm/networkd';

export const staticEntries: Rule = {
  name: 'static-entries',
  sentence:
    'static addresses, routes and rules become a script of `ip` commands with a systemd unit that the ' +
    'administrator enables; kp2pcm also writes the equivalent settings for systemd-networkd',
  translateToPacemaker({ cluster }) {
    const nodeEntries = cluster.configurations.flatMap((configuration) => {
      const { node, directives } = configuration;
      const script = generateStaticNetworkScript(configuration);
      if (script === undefined) return [];
      const blocks = findLinesByKeyword(
        { children: directives },
        ...['static_ipaddress', 'static_routes', 'static_rules'],
      ).filter(({ children }) => children.length > 0);
      const lines = [...walkDirectiveTree(blocks)].filter(({ verdict }) => !verdict);
      return [{ node, script, lines, networkd: generateNetworkdFiles(configuration) }];
    });
    if (nodeEntries.length === 0) return {};
    const lines = nodeEntries.flatMap((onNode) => onNode.lines);
    const nodes = nodeEntries.map(({ node }) => node).join(', ');
    const stillNeedsUnit = nodeEntries.some(({ networkd }) => networkd.some(({ needsUnit }) => needsUnit));
    const reason =
      'Keepalived kept the static addresses, routes and rules while it ran. ' +
      'They stay after the cutover, but are lost when the host restarts. ' +
      'migrate.sh installs a script and a systemd unit that restore them.';
    const instruction =
      `On ${nodes}, before the host restarts, run \`systemctl daemon-reload\` and ` +
      '`systemctl enable --now kp2pcm-static-network.service`. ' +
      "Later, add the entries to the host's own network configuration and disable the unit. " +
      `The settings for systemd-networkd are in ${networkdDirectory}` +
      `${stillNeedsUnit ? '. Those files also explain which entries must stay in the unit' : ''}.`;
    return {
      files: nodeEntries.flatMap(({ node, script, networkd }): PlanFile[] => [
        {
          path: staticScriptPath,
          mode: '0755',
          content: script,
          why: 'adds the static addresses, routes and rules',
          node,
        },
        {
          path: staticUnitPath,
          mode: '0644',
          content: staticUnit,
          why: 'systemd unit that runs the script for the static entries',
          node,
        },
        ...networkd.map(({ interface: link, content }) => ({
          path: `${networkdDirectory}/${link}.conf`,
          mode: '0644' as const,
          content,
          why: 'the static entries as settings for systemd-networkd, for you to copy',
          node,
        })),
      ]),
      manualSteps: [
        {
          title: 'Enable the static addresses, routes and rules',
          instruction: `${reason} ${instruction}`,
          when: 'after',
          from: listSourcePositions(lines),
        },
      ],
      outcomes: explainLinesInReport(lines, 'manual', reason, instruction),
    };
  },
};

type StaticEntries = Pick<NodeConfiguration, 'staticAddresses' | 'staticRoutes' | 'staticRules' | 'globals'>;

type StaticCommand = ReturnType<typeof buildStaticNetworkCommands>[number];

/**
 * Translates each static address, route and rule, in the order in which Keepalived adds them. Each result has the `ip`
 * arguments for adding and deleting it, and the equivalent systemd-networkd section.
 */
function buildStaticNetworkCommands({ staticAddresses, staticRoutes, staticRules, globals }: StaticEntries) {
  return [
    ...staticAddresses
      .filter((entry) => !isAddressRejectedByKernel(entry))
      .map((entry) => {
        const { address, prefixLength, peer, unusual, device = globals.defaultInterface.value } = entry;
        const localAddress = formatAddress(address);
        const addressArguments = [
          // The delete command also names the peer address, because the kernel identifies a point-to-point IPv4 address
          // by its peer.
          ...(peer
            ? [localAddress, 'peer', `${formatAddress(peer)}/${prefixLength}`]
            : [`${localAddress}/${prefixLength}`]),
          ...['dev', device],
        ];
        const lifetime = getIpv6PreferredLifetime(entry);
        const options = toIpCommandArguments({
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
        });
        const { add, del } = buildAddAndDeleteCommands(address.family, 'address', addressArguments);
        return { add: [...add, ...options], del, networkd: buildNetworkdSectionForAddress(entry, device) };
      }),
    ...staticRoutes.map((route) => ({
      add: buildRouteCommand(route, route.placement),
      del: buildRouteCommand(route, 'del'),
      networkd: buildNetworkdSectionForRoute(route),
    })),
    ...staticRules.map((rule) => ({
      ...buildAddAndDeleteCommands(rule.family, 'rule', buildArgumentsForIpRule(rule)),
      networkd: buildNetworkdSectionForPolicyRule(rule),
    })),
  ];
}

function buildAddAndDeleteCommands(family: Route['family'], object: string, words: readonly string[]) {
  const buildCommand = (verb: string) => [toIpCommandFamilyFlag(family), object, verb, ...words];
  return { add: buildCommand('add'), del: buildCommand('del') };
}

/**
 * Generates the shell script that adds and removes the static addresses, routes and rules of a node. Returns undefined
 * if the node has none.
 */
export function generateStaticNetworkScript(entries: StaticEntries): string | undefined {
  const commands = buildStaticNetworkCommands(entries);
  if (commands.length === 0) return undefined;
  const formatCommands = (which: readonly (readonly string[])[]) =>
    which.map((words) => `    try ${words.map(quoteText).join(' ')}`).join('\n');
  return `#!/bin/sh
#
# Addresses, routes and policy rules that Keepalived kept on this host whatever its instances did. systemd calls it with
# start or stop, from ${staticUnitPath.split('/').at(-1)}. What is there already, or cannot be added, does not stop it.

try() {
  ip "$@" || echo "not done: ip $*" >&2
}

case \${1:-} in
  start)
${formatCommands(commands.map(({ add }) => add))}
    ;;
  stop)
${formatCommands(commands.map(({ del }) => del).reverse())}
    ;;
  *)
    echo "usage: $0 start|stop" >&2
    exit 2
    ;;
esac
exit 0
`;
}

/**
 * Generates one systemd-networkd drop-in per interface for the static addresses, routes and rules. Routes and rules
 * without an interface go into the first drop-in.
 */
export function generateNetworkdFiles(entries: StaticEntries) {
  const commands = buildStaticNetworkCommands(entries);
  const [first = 'any'] = commands.flatMap(({ networkd }) => networkd.interface ?? []);
  const byLink = groupByKey(commands, ({ networkd }) => networkd.interface ?? first);
  /**
   * True if systemd-networkd cannot express some of these static addresses, routes or rules.
   * kp2pcm-static-network.service must then still manage those.
   */
  const needsUnit = (some: readonly StaticCommand[]) =>
    some.some(({ networkd }) => networkd.unsupported.length > 0);
  const formatHeader = (link: string) =>
    formatNetworkdHeader(link, byLink.size === 1 && !needsUnit(commands));
  return [...byLink].map(([link, linkCommands]) => ({
    interface: link,
    content: `${[formatHeader(link), ...linkCommands.map(formatNetworkdSection)].join('\n\n')}\n`,
    needsUnit: needsUnit(linkCommands),
  }));
}

/**
 * Returns the header comment of a generated systemd-networkd drop-in file. The header gives step-by-step instructions
 * for letting networkd manage the static addresses, routes and rules instead of kp2pcm-static-network.service.
 */
function formatNetworkdHeader(link: string, hasAllEntries: boolean): string {
  const unit = staticUnitPath.split('/').at(-1);
  const rest = hasAllEntries
    ? `#  5. This file has all entries of this host, so leave the unit disabled. Run pcs cluster start.`
    : `#  5. Each section below has its ip command in a comment. Remove these commands from ${staticScriptPath},
#     both under start and under stop (where they have del instead of add). The unit is still needed for entries that are
#     marked NOT SUPPORTED or belong to other interfaces, so run systemctl enable --now ${unit}
#  6. Run pcs cluster start.`;
  return `# Keepalived's static entries${link === 'any' ? '' : ` on ${link}`}, for a host whose network is managed by systemd-networkd 252 or later
# (see systemd.network(5)). Each entry must be managed either by networkd or by ${unit},
# because networkd fails if an address already exists. To switch to networkd:
#  1. Run pcs cluster stop, because Corosync may use one of these addresses. Switch one host at a time.
#  2. Run systemctl disable --now ${unit}. This removes all entries.
#  3. Copy this file into the directory NAME.network.d in /etc/systemd/network, where NAME.network is the file that
#     networkctl status shows for the interface.
#  4. Run networkctl reload, and then networkctl reconfigure with the interface.
${rest}`;
}

function formatNetworkdSection({ add, networkd: { title, lines, unsupported } }: StaticCommand): string {
  const replaceControlCharacters = (text: string) => text.replace(/[^\P{C}]/gu, '?');
  const command = replaceControlCharacters(`ip ${add.map(quoteText).join(' ')}`);
  if (unsupported.length === 0) return [`# ${command}`, `[${title}]`, ...lines].join('\n');
  return `# NOT SUPPORTED by networkd, needs the unit: ${command}\n# systemd.network(5) cannot express: ${replaceControlCharacters(unsupported.join(', '))}`;
}

/** The systemd unit that adds the static addresses, routes and rules at boot, before the cluster starts. */
const staticUnit = `[Unit]
Description=Static addresses, routes and rules that Keepalived kept
Wants=network-online.target
After=network-online.target keepalived.service
Before=corosync.service pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${staticScriptPath} start
ExecStop=${staticScriptPath} stop

[Install]
WantedBy=multi-user.target
`;

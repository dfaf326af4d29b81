import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { readGarpSettings } from './instances/announcement.ts';
import { parseScriptLine, readScriptUserAndGroup, type ScriptUser } from './tracking/vrrp-script.ts';
import { readUmask } from './umask.ts';
import {
  type BlockContent,
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArgument,
  getKeywordArguments,
} from './words/bound-directive.ts';
import {
  type Family,
  type IpAddress,
  isMulticast,
  parseAddressPartOfCidrOrRange,
  parseIpAddress,
} from './words/ip-address.ts';
import {
  type ReadingLog,
  readSecondsAsMs,
  type Setting,
  type ValueParseResult,
} from './words/reading-log.ts';

/** The settings in global_defs that affect VRRP. */
export type GlobalDefinitions = ReturnType<typeof readGlobalDefs>;

/** Reads the global_defs blocks, which Keepalived merges. */
export function readGlobalDefs(blocks: readonly BoundDirective[], log: ReadingLog) {
  const globals = {
    children: findLinesByKeyword({ children: blocks }, 'global_defs').flatMap(({ children }) => children),
  };
  const readFlag = (keyword: string) => log.readFlagSetting(globals, keyword);
  const readBooleanSetting = (keyword: string) => log.readBooleanSetting(globals, keyword, false);
  // Before Keepalived 2.3.0, vrrp_strict and vrrp_skip_check_adv_addr take no value. For example, `vrrp_strict off`
  // turns strict mode on in those releases.
  const readBooleanOrFlag = isReleaseAtLeast(log.release, '2.3.0') ? readBooleanSetting : readFlag;
  const [alertOfAll, alertOfVrrp] = [readBooleanSetting('smtp_alert'), readBooleanSetting('smtp_alert_vrrp')];
  const readInterval = (keyword: string) => log.readLastSetting(globals, keyword, 0, readSecondsAsMs);
  const vmacPrefix = log.findFirstLineWithValue(globals, 'vmac_prefix');
  const version = log.readIntegerSetting(globals, 'vrrp_version', 2);
  // The migration does not need the following global_defs settings. They are read only to report repeated lines and
  // invalid values.
  log.findFirstLineWithValue(globals, 'vmac_addr_prefix');
  for (const keyword of ['log_unknown_vrids', 'fifo_write_vrrp_states_on_reload', 'vrrp_check_unicast_src'])
    readFlag(keyword);
  for (const keyword of ['vrrp_lower_prio_no_advert', 'vrrp_higher_prio_send_advert'])
    readBooleanSetting(keyword);
  for (const keyword of ['vrrp_garp_interval', 'vrrp_gna_interval']) readInterval(keyword);
  readBooleanOrFlag('vrrp_skip_check_adv_addr');
  const scriptUser = log.readLastSetting(globals, 'script_user', { user: 'root' }, readScriptUserAndGroup);
  return {
    announcement: readGarpSettings(globals, log),
    multicastGroups: {
      ipv4: readMulticastGroup(globals, 'vrrp_mcast_group4', 'ipv4', '224.0.0.18', log),
      ipv6: readMulticastGroup(globals, 'vrrp_mcast_group6', 'ipv6', 'ff02::12', log),
    },
    /** The default strict mode for instances that do not set strict_mode. */
    strict: readBooleanOrFlag('vrrp_strict'),
    smtpAlert: alertOfVrrp.from ? alertOfVrrp : alertOfAll,
    notifiesPriorityChanges: readBooleanSetting('vrrp_notify_priority_changes'),
    /** True if Keepalived accepts interfaces that do not exist yet. */
    dynamicInterfaces: readFlag('dynamic_interfaces'),
    /** The interface for static addresses that have no `dev` option. */
    defaultInterface: log.readLastSetting(globals, 'default_interface', 'eth0', (line) => {
      const name = getKeywordArgument(line);
      return name === '' ? { problem: 'no name is given' } : { value: name };
    }),
    startupDelayMs: readInterval('vrrp_startup_delay'),
    /** The time after the system boot before VRRP starts. The keyword exists since 2.4. */
    delayAfterBootMs: readInterval('vrrp_delay_after_boot'),
    vmacPrefix: { value: vmacPrefix ? getKeywordArgument(vmacPrefix) : 'vrrp', from: vmacPrefix },
    notifyFifo: readNotifyFifo(globals, 'notify_fifo', log),
    vrrpNotifyFifo: readNotifyFifo(globals, 'vrrp_notify_fifo', log),
    umask: readUmask(globals, log),
    hasScriptSecurity:
      isReleaseAtLeast(log.release, '1.3.0') &&
      findLinesByKeyword(globals, 'enable_script_security').length > 0,
    usesSymlinkPaths: readBooleanSetting('use_symlink_paths'),
    startupScript: readStartupOrShutdownScript(globals, 'startup_script', log),
    shutdownScript: readStartupOrShutdownScript(globals, 'shutdown_script', log),
    vrrpVersion: { ...version, value: version.value === 3 ? 3 : 2 } as Setting<2 | 3>,
    downTimerAdverts: log.readIntegerSetting(globals, 'vrrp_down_timer_adverts', 3),
    /** The default user for scripts. Releases up to 1.2 run all scripts as root. */
    scriptUser:
      scriptUser.from || !isReleaseAtLeast(log.release, '1.3.0')
        ? scriptUser
        : findUserImpliedByScriptSecurity(globals.children, log.release),
  };
}

function readMulticastGroup(
  globals: BlockContent,
  keyword: string,
  family: Family,
  fallback: string,
  log: ReadingLog,
): Setting<IpAddress> {
  const standard = parseIpAddress(fallback) ?? { family, value: 0n, text: fallback };
  return log.readLastSetting(globals, keyword, standard, (line): ValueParseResult<IpAddress> => {
    const value = parseAddressPartOfCidrOrRange(getKeywordArgument(line));
    if (value?.family === family && isMulticast(value, 'any')) return { value };
    return { problem: `not a multicast address of ${family}` };
  });
}

/** Matches the global_defs keywords for scripts and FIFOs that take an optional user name, such as startup_script. */
const keywordsWithOptionalUser = /notify_fifo(?:_script)?$|^(?:startup|shutdown)_script$/;

/**
 * Returns the user keepalived_script if enable_script_security makes it the default user for scripts, and undefined
 * otherwise. The keyword has this effect since Keepalived 1.3.6.
 * If that account does not exist, Keepalived drops the scripts instead of running them as root (tested with 2.2.7).
 */
function findUserImpliedByScriptSecurity(
  lines: readonly BoundDirective[],
  release: Release,
): Setting<ScriptUser> | undefined {
  // Check that enable_script_security comes early enough to change the default user for scripts. Keepalived picks that
  // default at the first script or FIFO line without a user name, such as `startup_script /opt/start.sh`.
  const from = lines.find(({ directive }) => {
    const keyword = directive.words[0].value;
    if (keyword === 'enable_script_security') return true;
    return (
      keywordsWithOptionalUser.test(keyword) && parseScriptLine(directive.text, release).rest.length === 0
    );
  });
  const isSecure = from?.directive.words[0].value === 'enable_script_security';
  return isSecure && isReleaseAtLeast(release, '1.3.6')
    ? { value: { user: 'keepalived_script' }, from }
    : undefined;
}

/**
 * Returns the user for a script or FIFO line in global_defs. If the line names no user, the last script_user above the
 * line applies.
 */
function resolveScriptUser(
  [user, group]: readonly string[],
  line: BoundDirective,
  globals: BlockContent,
): { readonly user?: ScriptUser } {
  if (user !== undefined) return { user: group === undefined ? { user } : { user, group } };
  const before = globals.children.slice(0, globals.children.indexOf(line));
  const last = findLinesByKeyword({ children: before }, 'script_user')
    .map(readScriptUserAndGroup)
    .findLast((read) => 'value' in read);
  return last ? { user: last.value } : {};
}

function readGlobalDefsScript(globals: BlockContent, keyword: string, log: ReadingLog) {
  const from = log.findFirstLineWithValue(globals, keyword);
  if (!from) return undefined;
  const { argv, rest } = parseScriptLine(from.directive.text, log.release);
  const before = globals.children.slice(0, globals.children.indexOf(from));
  const user = findUserImpliedByScriptSecurity(before, log.release)?.value;
  if (argv.length > 0)
    return { argv, from, ...(user && { user }), ...resolveScriptUser(rest, from, globals) };
  log.markDirectiveIgnored(from, 'Keepalived cannot split the command into words, and ignores the script.');
  return undefined;
}

function readStartupOrShutdownScript(globals: BlockContent, keyword: string, log: ReadingLog) {
  const timeout = log.readIntegerSetting(globals, `${keyword}_timeout`, 10);
  const script = readGlobalDefsScript(globals, keyword, log);
  return script && { ...script, timeoutSeconds: timeout.value };
}

/** Reads the path of a notify FIFO, to which Keepalived writes state changes, and the script that reads the FIFO. */
function readNotifyFifo(globals: BlockContent, keyword: string, log: ReadingLog) {
  const line = log.findFirstLineWithValue(globals, keyword);
  const script = readGlobalDefsScript(globals, `${keyword}_script`, log);
  const [path, ...user] = line ? getKeywordArguments(line) : [];
  return {
    ...(path !== undefined && { path }),
    ...(line && resolveScriptUser(user, line, globals)),
    ...(script && { script }),
  };
}

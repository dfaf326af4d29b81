import { entryIn } from '../../../../grammar/source/table-entry.ts';
import type { CheckedUrl, Checker, HttpCheck } from '../../../keepalived/lvs/checker.ts';
import type { RealServer } from '../../../keepalived/lvs/servers-in-order.ts';
import type { VirtualServer } from '../../../keepalived/lvs/settle-virtual-server.ts';
import { checkScriptPath } from './command-scripts.ts';
import type { Losses } from './losses.ts';
import type { Settings } from './virtual-section.ts';

/** From the most to the least specific check, with the settings for each. */
const expressible = {
  MISC_CHECK: { checktype: 'external', checkcommand: checkScriptPath },
  HTTP_GET: { checktype: 'negotiate', service: 'http' },
  SSL_GET: { checktype: 'negotiate', service: 'https' },
  SMTP_CHECK: { checktype: 'negotiate', service: 'smtp' },
  DNS_CHECK: { checktype: 'negotiate', service: 'dns' },
  TCP_CHECK: { checktype: 'connect' },
  PING_CHECK: { checktype: 'ping', checkcount: 1 },
} satisfies Partial<Record<Checker['kind'], Settings>>;

type Kind = keyof typeof expressible;

/** A real server and its check that is kept. */
interface Pair<Check = Checker> {
  readonly real: RealServer;
  readonly check: Check;
}

/**
 * How ldirectord checks the servers of one virtual server: by the check that all of them share, since it has one kind for
 * all. All other checks are lost; `kept` are the checks that are not. `requests` are what the lines of single real
 * servers add, in their order: a request and what its answer must hold.
 */
export function serverCheck(server: VirtualServer, losses: Losses) {
  const { realServers, protocol } = server;
  for (const kind of Object.keys(expressible) as Kind[]) {
    const pairs = realServers.flatMap((real): Pair[] => {
      const check = real.checkers.find((checker) => checker.kind === kind && isUsable(checker, protocol));
      return check ? [{ real, check }] : [];
    });
    if (pairs.length < realServers.length) continue;
    const kept = pairs.map(({ check }) => check);
    dropOthers(server, kept, `it makes one check of each server, here ${kind}`, losses);
    const pages = pairs.flatMap(({ real, check }) => ('urls' in check ? [{ real, check }] : []));
    const { requests, settings } = pageCheck(pages, server, losses);
    const name = oneForAll(
      kept.filter((check) => check.kind === 'DNS_CHECK'),
      (check) => check.name,
      ({ directive }) => losses.lines(directive, { name: 'ldirectord asks all servers for the first name' }),
    );
    return {
      settings: {
        ...expressible[kind],
        // Any address will do, as in Keepalived.
        ...(name !== undefined && { request: `"${name}"`, receive: '"."' }),
        ...settings,
        ...portSetting(pairs, losses),
      },
      requests,
      kept,
    };
  }
  return commonCheck(server, losses);
}

/** The value of the first, since ldirectord has one for all servers; `lose` is called for those that have another. */
function oneForAll<Item, Value>(
  items: readonly Item[],
  read: (item: Item) => Value,
  lose: (item: Item, value: Value) => void,
): Value | undefined {
  const [first] = items;
  if (!first) return undefined;
  const value = read(first);
  for (const item of items) if (read(item) !== value) lose(item, value);
  return value;
}

/** For UDP servers ldirectord replaces the connection by a ping; its DNS check requests addresses only. */
function isUsable(checker: Checker, protocol: VirtualServer['protocol']): boolean {
  if (checker.kind === 'TCP_CHECK') return protocol !== 'UDP';
  return checker.kind !== 'DNS_CHECK' || checker.recordType === 'A';
}

function dropOthers(
  { realServers }: VirtualServer,
  kept: readonly Checker[],
  why: string,
  losses: Losses,
): void {
  for (const checker of realServers.flatMap(({ checkers }) => checkers))
    if (!kept.includes(checker))
      losses.drop(checker.directive, `ldirectord does not make this check: ${why}`);
}

/** Where the servers share no check that ldirectord knows. */
function commonCheck(server: VirtualServer, losses: Losses) {
  const { realServers, protocol } = server;
  if (realServers.every(({ checkers }) => checkers.length === 0))
    return { settings: { checktype: 'on' }, requests: undefined, kept: [] };
  const [checktype, instead] = protocol === 'UDP' ? ['ping', 'a ping'] : ['connect', 'a connection'];
  // What is tried at every server is what such a check asks for.
  const kept = realServers.flatMap(({ checkers, port }) =>
    checkers.filter((checker) =>
      checktype === 'ping'
        ? checker.kind === 'PING_CHECK'
        : checker.kind === 'TCP_CHECK' && checker.connection.port === port,
    ),
  );
  const why = `the servers share no check that it supports, so it tries ${instead} instead`;
  dropOthers(server, kept, why, losses);
  const without = `ldirectord tries ${instead}; in Keepalived this server had no check and was always up`;
  for (const { checkers, directive } of realServers)
    if (checkers.length === 0) losses.add(directive, without);
  return { settings: { checktype }, requests: undefined, kept };
}

function portSetting(pairs: readonly Pair[], losses: Losses): Settings {
  const portOf = ({ real, check }: Pair) => ('connection' in check ? check.connection.port : real.port);
  if (pairs.every((pair) => portOf(pair) === pair.real.port)) return {};
  const checkport = oneForAll(pairs, portOf, ({ check }, port) =>
    losses.lines(check.directive, { connect_port: `ldirectord checks all servers on port ${port}` }),
  );
  return { checkport: checkport || undefined };
}

function pageCheck(
  pairs: readonly Pair<HttpCheck>[],
  { virtualHost: common }: VirtualServer,
  losses: Losses,
) {
  const [first, ...others] = pairs.map(({ check }) => requestOf(check, losses));
  if (!first) return { settings: {}, requests: undefined };
  const isSame = others.every(
    ({ request, receive }) => request === first.request && receive === first.receive,
  );
  // Keepalived uses the innermost line of url, check, real_server and virtual_server.
  const host = oneForAll(
    pairs,
    ({ real, check }) => check.urls[0]?.virtualHost ?? check.virtualHost ?? real.virtualHost ?? common,
    ({ real, check }, value) => {
      const what = `ldirectord sends the same Host header to all servers: ${value ?? 'none'}`;
      losses.add(check.directive, what);
      losses.lines(real.directive, { virtualhost: what });
    },
  );
  const isPlain = /^[^"#\s]+$/.test(host ?? 'none');
  for (const { check } of isPlain ? [] : pairs.slice(0, 1))
    losses.add(check.directive, 'ldirectord.cf cannot contain this virtual host name');
  return {
    settings: {
      request: isSame ? first.request : undefined,
      receive: isSame && first.receive !== '""' ? first.receive : undefined,
      virtualhost: host !== undefined && isPlain ? `"${host}"` : undefined,
    },
    requests: isSame ? undefined : [first, ...others].map(({ request, receive }) => `${request}, ${receive}`),
  };
}

/** The path that is requested, and the expression that the answer must match, each in quotes; empty: any. */
function requestOf({ urls: [url, ...others] }: HttpCheck, losses: Losses) {
  for (const { directive } of others)
    losses.drop(directive, 'ldirectord requests only the first page from each server');
  if (!url) return { request: '"/"', receive: '""' };
  const { directive, digest, statusCodes, path } = url;
  const isPlain = isQuotable(path);
  const lost = {
    digest: digest !== undefined && 'ldirectord does not compute the digest of a page',
    status_code:
      statusCodes.some(({ first, last }) => first !== 200 || last !== 299) &&
      'ldirectord accepts the codes 200 to 299, and follows redirections',
    path: !isPlain && 'ldirectord.cf cannot contain this path: ldirectord requests / instead',
  };
  losses.lines(directive, lost);
  return { request: `"${isPlain ? path : '/'}"`, receive: `"${bodyExpression(url, losses)}"` };
}

const isQuotable = (text: string) => /^[^"#\t\r\n]*$/.test(text);

/** Options of PCRE2 that Perl writes within an expression. */
const letters: Readonly<Record<string, string>> = {
  caseless: 'i',
  multiline: 'm',
  dotall: 's',
  extended: 'x',
};

/** What the body must match, for Perl; empty: anything. */
function bodyExpression({ regex, directive }: CheckedUrl, losses: Losses): string {
  if (!regex) return '';
  const { pattern, options, minOffset, maxOffset, noMatch } = regex;
  if (!isQuotable(pattern)) {
    losses.lines(directive, { regex: 'ldirectord.cf cannot contain this expression' });
    return '';
  }
  const flags = options.flatMap((option) => entryIn(letters, option) ?? []).join('');
  const wholePage = 'ldirectord searches the whole page';
  losses.lines(directive, {
    regex_options: flags.length < options.length && 'Perl, which ldirectord uses, has no such option',
    regex_min_offset: minOffset > 0 && wholePage,
    regex_max_offset: maxOffset !== undefined && wholePage,
  });
  const expression = flags === '' ? pattern : `(?${flags})${pattern}`;
  return noMatch ? `\\A(?![\\s\\S]*(?:${expression}))` : expression;
}

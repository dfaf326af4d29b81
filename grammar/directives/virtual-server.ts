import { type DirectiveTable, parseKeywordTable } from './spec.ts';

/** The keywords for the destination and source of a health check. All checks that use the network have them. */
const connectionKeywords = parseKeywordTable`
connect_ip <ADDR> | addr | 1.2.13 | Address to check. | default: the address of the real server
connect_port <UINT> | uint | <=1.2.1 | Port to check. | default: the port of the real server
  | limits: 1..65535
bindto <ADDR> | addr | <=1.2.1 | Source address of the check. | default: none
bind_port <UINT> | uint | 1.2.13 | Source port of the check. | default: none | limits: 1..65535
bind_if <IFNAME> | string | 1.3.7 | Source interface of the check. | default: none
  | range: at most 15 characters
connect_timeout <DECIMAL> | timer seconds | <=1.2.1 | Time allowed to connect. | default: from the real server
  | limits: 0.000001..4294.967295
fwmark <UINT> | uint | 1.2.13 | Firewall mark of the check's packets. | default: 0
`;

/** The keywords for the timing and retries of a health check. FILE_CHECK and BFD_CHECK do not have them. */
const repetitionKeywords = parseKeywordTable`
retry <UINT> | uint | 1.3.7 | Retries before the server is considered failed.
  | default: from the real server, otherwise 1 (0 for MISC_CHECK, 3 for DNS_CHECK)
delay_before_retry <DECIMAL> | timer seconds | 1.3.7 | Time to wait before a retry.
  | default: from the real server, otherwise 1 (3 for HTTP_GET and SSL_GET, delay_loop for DNS_CHECK)
warmup <DECIMAL> | timer seconds | 1.2.13 | Maximum random delay of the first check.
  | default: from the real server, otherwise delay_loop
delay_loop <DECIMAL> | timer seconds | 1.3.7 | Time between checks. | default: from the real server
  | limits: 0.000001..
alpha | bool | 1.3.7 | Treat the server as down until the first check succeeds.
  | default: from the real server
log_all_failures | bool | 2.0.11 | Log each failure, not only the last retry.
`;

/**
 * Returns the keywords that LVS health checks have in common, such as connect_port and retry.
 * Keepalived added these keywords to different checks in different releases, so the caller can override the releases.
 * @param keywordsByRelease For example, `{ '1.2.20': 'retry' }` says that this check has had `retry` since 1.2.20.
 * @param since If given, the release that added all the other keywords to this check.
 */
function listCommonHealthCheckKeywords(
  keywordsByRelease: Readonly<Record<string, string>>,
  since?: string,
): DirectiveTable {
  const overrides = Object.entries(keywordsByRelease);
  return [...connectionKeywords, ...repetitionKeywords].map((row) => {
    const [release] = overrides.find(([, words]) => words.split(' ').includes(row.keyword)) ?? [
      since ?? row.since,
    ];
    return { ...row, since: release };
  });
}

const miscCheckKeywords = parseKeywordTable`
${repetitionKeywords}
misc_path <SCRIPT> | script | <=1.2.1 | The command. Exit code 0 means up, 1 means down. With misc_dynamic,
    2..255 means up, with the code minus 2 as weight. | minArgs: 0 | default: none; the check is removed
  | repeat: last-wins | notes: only the first word is used: quote a command with arguments
misc_timeout <UINT> | uint seconds | <=1.2.1 | Time allowed for the command. | default: same as delay_loop
  | limits: 0..4294
misc_dynamic | flag | <=1.2.1 | The exit code sets the weight of the server.
user <USER> [GROUP] | user | 1.3.0 | User that runs the command. | minArgs: 0 | default: script_user
`;

const smtpCheckKeywords = parseKeywordTable`
helo_name <NAME> | string | <=1.2.1 | Name for the HELO greeting.
  | minArgs: 0 | default: smtpchecker.keepalived.org
${listCommonHealthCheckKeywords({
  '1.2.17': 'connect_ip connect_port bindto bind_port fwmark',
  '<=1.2.1': 'retry delay_before_retry',
})}
host | block | <=1.2.1 | One more host to check.
  | deprecated | notes: write further SMTP_CHECK blocks instead; without a connect_timeout it has 0 in 2.2
  | children: ${listCommonHealthCheckKeywords({ '<=1.2.1': 'connect_ip', '1.2.13': 'connect_timeout', '1.3.7': 'warmup' })}
`;

const udpCheckKeywords = parseKeywordTable`
${listCommonHealthCheckKeywords({}, '2.1.0')}
payload <HEX...> | hex | 2.2.0 | Bytes to send. | minArgs: 0 | default: empty | range: spaces allowed
require_reply [HEX...] | hex | 2.1.0 | Require a reply, or one that matches. | default: no
  | range: x matches any hexadecimal digit
min_reply_length <UINT> | uint | 2.2.0 | Minimum length of the reply. | default: 0 | limits: 0..65535
max_reply_length <UINT> | uint | 2.2.0 | Maximum length of the reply. | default: 255 | limits: 0..65535
`;

const dnsCheckKeywords = parseKeywordTable`
${listCommonHealthCheckKeywords(
  { '1.3.7': 'bind_if delay_before_retry warmup delay_loop alpha', '2.0.11': 'log_all_failures' },
  '1.3.0',
)}
type A NS CNAME SOA MX TXT AAAA RRSIG DNSKEY | enum | 1.3.0 | Record type to ask for. | default: SOA
name <NAME> | string | 1.3.0 | Name to ask for. | default: . (root) | repeat: first-wins
`;

const fileCheckKeywords = parseKeywordTable`
track_file <NAME> | string | 2.1.0 | The track_file that decides the result.
  | notes: it must be defined earlier in the file
weight <INT> [reverse / noreverse] | int | 2.1.0 | Multiplier of the file's value. | minArgs: 0
  | default: from track_file | limits: -2147483647..2147483647 | range: releases after 2.2 allow at most 65535
`;

const bfdCheckKeywords = parseKeywordTable`
name <NAME> | string | 2.0.0 | The bfd_instance that decides the result. | minArgs: 0
  | notes: it must be defined earlier in the file
alpha | bool | 2.0.0 | Treat the server as down until the session is up. | default: from the real server
`;

const urlKeywords = parseKeywordTable`
path <PATH> | string | <=1.2.1 | Path to request. | default: none; the url is ignored
digest <HEX32> | hex | <=1.2.1 | Expected MD5 of the body.
  | default: none | range: exactly 32 hex digits | repeat: first-wins
status_code <CODE / LOW-HIGH>... | list | <=1.2.1 | Accepted status codes.
  | minArgs: 0 | default: 200-299 | limits: 100..599
virtualhost <NAME> | string | 1.3.6 | Host header of this url. | minArgs: 0 | default: from the check
regex <REGEX> | regex | 2.0.7 | Regular expression (PCRE2) that the body must match. | minArgs: 0
  | default: none | notes: must be exactly one word; quotes and backslash escapes apply
regex_no_match | flag | 2.0.7 | The body must not match the regex.
regex_options <OPTION>... | list | 2.0.7 | Options of the regex.
  | minArgs: 0 | default: none | range: PCRE2 option names in lower case
regex_min_offset <UINT> | uint | 2.0.7 | First offset at which the regex may match. | minArgs: 0 | default: 0
regex_max_offset <UINT> | uint | 2.0.7 | Last offset at which the regex may match.
  | minArgs: 0 | default: none
regex_stack <START> <MAX> | uints | 2.0.7 | Stack of the regex JIT compiler. | minArgs: 0
  | default: the default of PCRE2
`;

/** The keywords that are valid in both HTTP_GET and SSL_GET health checks. */
const httpKeywords = parseKeywordTable`
${listCommonHealthCheckKeywords({ '<=1.2.1': 'delay_before_retry' })}
nb_get_retry <UINT> | uint | <=1.2.1 | Old spelling of retry. | deprecated | aliasOf: retry
virtualhost <NAME> | string | 1.3.6 | Host header of the request. | minArgs: 0 | default: from the real server
http_protocol 1.0 / 1.1 / 1.0C | enum | 2.0.17 | HTTP version of the request. | minArgs: 0 | default: 1.0
enable_sni | bool | 1.4.3 | Send the host name in the TLS handshake (SNI).
sni_name [NAME] | string | >2.4.3 | Name to send as SNI; turns SNI on. | default: virtualhost
fast_recovery | bool | 2.0.17 | On recovery test only the url that failed.
`;

/** The keyword tls_compliant is valid in SSL_GET and in the url blocks of SSL_GET. */
const tlsCompliant = parseKeywordTable`
tls_compliant | bool | 2.2.8 | Require that the server closes TLS as the standard says. | notes: SSL_GET only
`;
const tlsCompliantInUrl = tlsCompliant.map((row) => ({ ...row, default: 'checker' }));

/**
 * Builds the table of keywords that are valid in an HTTP_GET or SSL_GET health check.
 * @param extraCheckKeywords Further keywords that are valid directly in the check. Only SSL_GET has any.
 * @param extraUrlKeywords Further keywords that are valid in the check's `url` block. Only SSL_GET has any.
 */
const buildHttpCheckKeywords = (
  extraCheckKeywords: DirectiveTable,
  extraUrlKeywords: DirectiveTable,
) => parseKeywordTable`
${httpKeywords}
${extraCheckKeywords}
url | block | <=1.2.1 | A request and the answer that is expected. | notes: at least one url is required
  | children: ${[...urlKeywords, ...extraUrlKeywords]}
`;

/** The health checks that a real_server can have. */
const checks = parseKeywordTable`
MISC_CHECK | block | <=1.2.1 | Health check that runs a command. | children: ${miscCheckKeywords}
SMTP_CHECK | block | <=1.2.1 | Health check that opens an SMTP session. | children: ${smtpCheckKeywords}
TCP_CHECK | block | <=1.2.1 | Health check that opens a TCP connection.
  | children: ${listCommonHealthCheckKeywords({ '1.2.20': 'retry delay_before_retry' })}
PING_CHECK | block | 2.1.0 | Health check that sends an ICMP echo request (ping).
  | children: ${listCommonHealthCheckKeywords({}, '2.1.0')}
UDP_CHECK | block | 2.1.0 | Health check that sends a UDP packet. | children: ${udpCheckKeywords}
HTTP_GET | block | <=1.2.1 | Health check that sends HTTP requests. | notes: needs a url
  | children: ${buildHttpCheckKeywords([], [])}
SSL_GET | block | <=1.2.1 | Health check that sends HTTPS requests. | notes: needs a url
  | children: ${buildHttpCheckKeywords(tlsCompliant, tlsCompliantInUrl)}
DNS_CHECK | block | 1.3.0 | Health check that sends a DNS query. | children: ${dnsCheckKeywords}
FILE_CHECK | block | 2.1.0 | Health check that reads a tracked file. | children: ${fileCheckKeywords}
BFD_CHECK | block | 2.0.0 | Health check that uses the state of a BFD session. | children: ${bfdCheckKeywords}
`;

const realServerKeywords = parseKeywordTable`
weight <UINT> | uint | <=1.2.1 | Relative share of the connections that this server gets.
  | default: from the virtual server | limits: 0..2147483647 | range: releases after 2.2 allow at most 65535
lvs_method see lb_kind | tokens | 1.3.6 | How packets reach the real server.
  | default: from the virtual server
uthreshold <UINT> | uint | <=1.2.1 | The server gets no new connections while it has more than this number.
  | default: 0
lthreshold <UINT> | uint | <=1.2.1 | The server gets new connections again when it has fewer than this number.
  | default: 0
inhibit_on_failure | bool | <=1.2.1 | Set weight 0 instead of removing the server when it fails.
  | default: from the virtual server
notify_up | script | <=1.2.1 | Command run when the server becomes healthy.
notify_down | script | <=1.2.1 | Command run when the server fails.
alpha | bool | 1.3.7 | Treat the server as down until its first check succeeds.
  | default: from the virtual server
retry <UINT> | uint | 1.3.7 | Default number of retries for the server's health checks.
  | default: from the virtual server | limits: 1..
delay_before_retry <DECIMAL> | timer seconds | 1.3.7 | Default time to wait before a retry.
  | default: from the virtual server
warmup <DECIMAL> | timer seconds | 1.3.7 | Default random delay of the first check.
  | default: from the virtual server
connect_timeout <DECIMAL> | timer seconds | 2.0.13 | Default connect timeout.
  | default: from the virtual server
delay_loop <DECIMAL> | timer seconds | 1.3.7 | Default time between health checks.
  | default: from the virtual server
smtp_alert | bool | 2.0.0 | Send mail when the server fails or recovers.
  | default: from global_defs, otherwise true
virtualhost <NAME> | string | 1.3.6 | Default Host header. | minArgs: 0 | default: from the virtual server
snmp_name <NAME> | string | 2.2.3 | Name shown by SNMP. | minArgs: 0 | default: none
${checks}
`;

export const sslKeywords = parseKeywordTable`
password <STRING> | string | <=1.2.1 | Password of the private key. | minArgs: 0 | default: none
ca <PATH> | path | <=1.2.1 | File of accepted certification authorities. | minArgs: 0 | default: none
certificate <PATH> | path | <=1.2.1 | File of the client certificate. | minArgs: 0 | default: none
key <PATH> | path | <=1.2.1 | File of the private key. | minArgs: 0 | default: none
`;

export const virtualServerKeywords = parseKeywordTable`
ip_family inet / inet6 | enum | 1.2.20 | Address family of a service given by fwmark.
  | default: derived from the servers
protocol TCP / UDP / SCTP | enum | <=1.2.1 | Transport protocol of the service.
  | default: UDP, with an error message, for a service that is given by address | range: case-insensitive
lb_algo rr wrr lc wlc lblc sh mh dh fo ovf lblcr sed nq twos | enum | <=1.2.1 | How connections are
    distributed (the IPVS scheduler). | default: wlc, with an error message
lvs_sched <SCHED> | enum | <=1.2.1 | Another spelling of lb_algo: the scheduler. | aliasOf: lb_algo
lb_kind NAT / DR / TUN [type ipip / gue port N / gre] [nocsum / csum / remcsum] | tokens | <=1.2.1 | How
    packets reach the real server. | default: NAT, with an error message | range: upper case only
lvs_method see lb_kind | tokens | <=1.2.1 | Another spelling of lb_kind: the forwarding method.
  | aliasOf: lb_kind
hashed | flag | 1.3.0 | Hash flag of the service. | notes: has no effect in 2.2
ops | flag | 1.2.8 | One-packet scheduling for UDP.
flag-1 | flag | 1.3.0 | Scheduler flag 1.
flag-2 | flag | 1.3.0 | Scheduler flag 2.
flag-3 | flag | 1.3.0 | Scheduler flag 3.
sh-port | flag | 1.3.0 | Scheduler sh: hash the port too. | notes: only after lb_algo sh
sh-fallback | flag | 1.3.0 | Scheduler sh: use another server when the chosen one is down.
  | notes: only after lb_algo sh
mh-port | flag | 2.0.20 | Scheduler mh: hash the port too. | notes: only after lb_algo mh
mh-fallback | flag | 2.0.20 | Scheduler mh: use another server when the chosen one is down.
  | notes: only after lb_algo mh
persistence_timeout [UINT] | uint seconds | <=1.2.1 | How long a client stays with its real server.
  | default: off; 360 when given alone | limits: 1..2678400
persistence_granularity <NETMASK / PREFIXLEN> | mask | <=1.2.1 | Netmask that groups clients for persistence.
  | default: host
nat_mask <NETMASK> | mask | <=1.2.1 | Netmask of addresses behind NAT. | until: 1.2.19
persistence_engine <NAME> | string | 1.2.20 | IPVS persistence engine (sip). | default: none
  | range: at most 15 characters
delay_loop <DECIMAL> | timer seconds | <=1.2.1 | Default time between health checks. | default: 60
  | limits: 0.000001..
connect_timeout <DECIMAL> | timer seconds | 2.0.13 | Default connect timeout.
  | default: 5 | limits: 0.000001..4294.967295
retry <UINT> | uint | 1.3.7 | Default number of retries for the health checks.
  | default: depends on the kind of check | limits: 1..
delay_before_retry <DECIMAL> | timer seconds | 1.3.7 | Default time to wait before a retry.
  | default: depends on the kind of check
warmup <DECIMAL> | timer seconds | 1.3.7 | Default random delay of the first check.
  | default: same as delay_loop
inhibit_on_failure | flag | 1.3.7 | Set weight 0 instead of removing a failed server.
weight <UINT> | uint | 1.3.7 | Default weight of real servers. | default: 1 | limits: 1..2147483647
  | range: releases after 2.2 allow at most 65535
virtualhost <NAME> | string | <=1.2.1 | Default Host header. | minArgs: 0 | default: none
ha_suspend | flag | <=1.2.1 | Suspend checks while the VIP is not on this host.
alpha | flag | <=1.2.1 | Treat servers as down until their first check succeeds.
omega | flag | <=1.2.1 | Run notify_down and quorum_down when Keepalived stops.
quorum <UINT> | uint | <=1.2.1 | Sum of weights needed for the service to be up.
  | default: 1 | limits: 1.. | range: at most the sum of the weights
hysteresis <UINT> | uint | <=1.2.1 | How far the sum of weights must rise above or fall below the quorum to
    change the state. | default: 0 | range: less than quorum
quorum_up | script | <=1.2.1 | Command run when the quorum is gained.
quorum_down | script | <=1.2.1 | Command run when the quorum is lost.
sorry_server <ADDR> [PORT] | addr | <=1.2.1 | Server used while the quorum is not reached. | default: none
sorry_server_inhibit | flag | 1.2.13 | Set the weight of the sorry server to 0 instead of removing it.
  | notes: sorry_server must come before it
sorry_server_lvs_method see lb_kind | tokens | 1.3.6 | How packets reach the sorry server.
  | default: same as lb_kind | notes: sorry_server must come before it
smtp_alert | bool | 2.0.0 | Send mail when the quorum is gained or lost.
  | default: from global_defs, otherwise false
snmp_name <NAME> | string | 2.2.3 | Name shown by SNMP. | minArgs: 0 | default: none | range: exactly one word
real_server <ADDR> [PORT] | block | <=1.2.1 | A server behind the virtual server. | type: addr
  | children: ${realServerKeywords}
`;

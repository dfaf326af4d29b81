// This file lists the programs and arguments that are known to carry no secret.

const matchAny = (...lists: readonly string[]): RegExp =>
  new RegExp(`^(?:${lists.join(' ').replaceAll(' ', '|')})$`);

/** Matches the programs that log in nowhere, and that start no other program with their arguments. */
export const programWithoutSecrets = matchAny(
  String.raw`\[ : test true false exit return break continue shift set local readonly declare let expr seq read unset`,
  'getopts cd pwd sleep wait umask which type echo printf logger systemd-cat wall date hostname uname id whoami',
  'cat [ef]?grep g?awk sed jq bc wc cut tr head tail sort uniq basename dirname readlink realpath',
  'ls stat df free uptime rm rmdir mv cp ln touch mkdir mktemp chmod chown sync',
  'ps pidof pgrep p?kill killall lsof fuser systemctl service journalctl nginx haproxy httpd apache2?ctl',
  'ip ifconfig ifup ifdown route arp ethtool ss netstat (?:ar|f)?ping6? nslookup host getent sysctl modprobe',
  'ip6?tables nft ipvsadm conntrackd? pg_isready pg_controldata pg_ctlcluster',
  'umount mountpoint findmnt exportfs showmount rpcinfo drbdadm [lv][vg]change',
);

/** Matches the commands of those programs that can take a secret, or write one into a file. */
export const commandWithSecret =
  /\b(?:set-environment|xfrm|macsec|system ?\(|getline)|^\S*sed\s(?:.*\s)?(?:-[a-zA-Z]*i|--in-place)/s;

/** Matches the programs whose input is a message for a person. The caller tests their arguments. */
export const programThatTakesMessage = matchAny('mailx? sendmail');

/** Matches the start of a command that runs the rest as another command. */
export const commandWrapper =
  /^(?:sudo(?: -n| -i| -i?u \S+)*|timeout(?: -[sk] \S+)* \S+|nohup|exec|command|nice|runuser -u \S+ --) (?!-)/;

/** Matches the start of a command whose last argument is shell code. */
export const shellWrapper = /^(?:(?:ba)?sh -c|(?:su|runuser)(?: -l?)? \S+ -c|eval)$/;

/** Matches a query that has no string, in which a password would be. */
const query = '(?:select|show|start|stop|SELECT|SHOW|START|STOP) [^\'"]*';

/**
 * Programs that take a secret only in particular places. Each pattern matches an argument, after the argument before
 * it and a line feed.
 */
const argumentsByProgram: readonly (readonly [RegExp, RegExp])[] = Object.entries({
  'nc ncat netcat telnet nmap': String.raw`.*\n[\w.:-]+`,
  curl: String.raw`.*\n-[fsSkLIivg46]+|(?:-[a-zA-Z]*[woXm]|--write-out|--output|--resolve)\n.*|-H\n(?:Host|Accept|Content-Type):.*`,
  wget: String.raw`.*\n-q?O-`,
  'dig drill': String.raw`.*\n(?:@?[\w.-]+|\+[\w=]+)`,
  'mailx? sendmail': String.raw`-s\n.*|.*\n[\w.@,+-]+`,
  'psql pg_ctl': String.raw`-[hpUdDm]\n[\w./-]+|.*\n(?:-[AtqXwc]+|promote|${query})`,
  '(?:mysql|mariadb)(?:-?admin)?': String.raw`-[hPuD]\n.*|.*\n(?:-[hPu]\S+|-[NBse]+|${query})`,
  '(?:redis|valkey)-cli': String.raw`(?:-[hp]|0|[\d.]{7,})\n\d+|-h\n.*|(?!-a\n).*\n(?:info|role|replication|slaveof|replicaof|no|one|INFO|ROLE|SLAVEOF|REPLICAOF|NO|ONE)`,
  'docker podman supervisorctl': String.raw`.*\n(?:ps|inspect|compose|up|down)|(?:(?:re)?start|stop|status|inspect|-f|--filter|--format|.*\}\})\n.*`,
  mount: String.raw`-t\n.*|.*\n(?:[\w.-]+:)?/[\w./-]*|-o\n[a-z_,]+`,
  export: String.raw`.*\n(?:PATH|LANG|LC_ALL)`,
  'trap (?:(?:re)?start|stop)_service': String.raw`.*\n[\w-]+`,
}).map(([programs, pattern]) => [matchAny(programs), new RegExp(`^(?:${pattern})$`)]);

/** Matches the name of a variable or option whose value is a name, a place or a number. */
const harmlessName =
  /(?:^|[_-]|(?=port|host|file|dir))(?:port|host(?:name)?|v?ip|addr(?:ess)?|user|interface|iface|dev|service|unit|container|state|file|dir|path|timeout|lang|lc_all)$/i;

/** Matches a short option, a small number, an address, a path, an action, or a URL without a token. 0 is a variable. */
const harmlessValue = new RegExp(
  matchAny(
    String.raw` = -[a-z]{0,3} -[a-z]\d{1,2} --[a-z-]* \d{1,3}[sm]? (?:-p|\w+:)?KP2PCM_MASKED`,
    String.raw`(?:[a-z]{3,5}:/*)?(?:(?:\d+\.){3}\d+|localhost|::1)(?:[:/]\d+)? (?:eth|en[ops]|bond|vlan)\d[\da-z.:]{0,5}`,
    String.raw`(?:(?:0:)?/(?:etc|usr|s?bin|lib|opt|var|run|srv|mnt|data|tmp|dev|proc|sys|root|home)\b|[0.]/)[\w./:-]*`,
    'master backup fault stop (?:re)?start reload status ping true false yes no on off',
    String.raw`(?:https?://[\w.-]+|localhost|0|(?:\d+\.){3}\d+)(?::\d+)?(?:/(?:0|api|v\d|-|\w+\.(?:html?|php|jsp|txt)|` +
      '[a-z_-]{0,12}(?:health|ready|live|stat|ping|check|version|metrics|primary|master|leader)[a-z_-]{0,6})?){0,4}',
  ).source,
  'i',
);

export function isHarmlessValue(word: string): boolean {
  const [, name = '', value = word] = /^([\w-]+)=(.*)$/s.exec(word) ?? [];
  return harmlessValue.test(value) || (harmlessName.test(name) && /^[\w./-]*$/.test(value));
}

export function isHarmlessArgument(program: string, before: string, word: string): boolean {
  const [, pattern] = argumentsByProgram.find(([name]) => name.test(program)) ?? [];
  return (
    isHarmlessValue(/^--[\w-]+$/.test(before) && !word.includes('=') ? `${before}=${word}` : word) ||
    pattern?.test(`${before}\n${word}`) === true
  );
}

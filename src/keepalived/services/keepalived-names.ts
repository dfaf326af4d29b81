// The ways in which a script can refer to Keepalived. templates/scripts/user-scripts/find-keepalived.sh searches the scripts on the
// nodes for the same ones, and test/keepalived/keepalived-calls.test.ts gives both the same lines.

/** Matches Keepalived as a unit, a process or a pattern for grep, such as `keepalived@vip` or `[k]eepalived`. */
export const daemonName =
  /^\^?(?:\/[\w/]*bin\/)?(?:k|\[k\]|…)eepalived(?:@[\w.…*-]*|\.service|…|\*)?\$?$|^snap\.keepalived\.[\w.]+$/;

export const pidFile = /(?:^|\/)(?:keepalived[\w-]*|vrrp|keepalived\/[\w-]+)\.pid$/;

/** Matches the files that systemd keeps only while the unit runs: its control group and its invocation ID. */
export const fileOfRunningUnit =
  /^\/(?:sys\/fs\/cgroup|run\/systemd\/units)\/\S{0,128}\bkeepalived(?:@[\w.…-]{0,64})?\.service(?:\/|$)/;

export const dumpOrInterface =
  /(?:^|\/)keepalived(?:_\w+)?\.(?:data|stats|json)$|^org\.keepalived\.|^KEEPALIVED-MIB/;

/** Matches the files into which syslog or the option --log-file usually write the messages of Keepalived. */
export const logFile = /\/keepalived[\w-]{0,64}\.log(?:\.\d)?$|\/log\/keepalived(?:\/|$)/;

/** Matches the name as a word of its own, and not as a part of another name or of a path. */
export const nameAsWord = /(?<![\w.:/-])keepalived(?![\w/-]|[.:]\S)/i;

/** Matches texts for which a script searches in a log to find the messages of Keepalived. */
export const logMessage =
  /keepalived(?![/.]\w)|\bVRRP_(?:Instance|Script|Group)|Entering (?:MASTER|BACKUP|FAULT)/i;

/**
 * True if a pattern for pgrep, grep or awk may match the command line of Keepalived. That is so if one of its parts is
 * a piece of the name, as in `nginx|keepalive`, or the name of the configuration file.
 */
export function mayMatchKeepalivedProcess(pattern: string): boolean {
  const plain = pattern
    .toLowerCase()
    .replace(/! ?\/[^/]{0,64}\/|\\[bs<>]|\.[*+]/g, ' ')
    .replace(/\[(\w)\w?\]/g, '$1')
    .replaceAll('\\', '');
  return plain.split(/[^\w./-]+/).some((part) => {
    const name = part.split('/').findLast((component) => component !== '') ?? '';
    return (name.length >= 6 && 'keepalived'.includes(name)) || /^keepalived[\w-]*\.conf$/.test(name);
  });
}

/**
 * True for the name of a unit or container that may be Keepalived, such as `keepalived-vip`. The exporter for
 * Prometheus is a different program.
 */
export function mayBeKeepalivedService(name: string): boolean {
  return /keepalive/i.test(name) && /^\w[\w.@:/-]*$/.test(name) && !/exporter/i.test(name);
}

/** Matches the programs that search, signal or control something by its name. */
const programThatTakesNames =
  /\b(?:[efz]?grep|[gm]?awk|p?kill|killall|pgrep|pidof|ps|journalctl|systemctl|service|supervisorctl|docker|podman)\b/;

/** True if a line of code in any language may refer to Keepalived. Comments, messages and other names do not count. */
export function mayLineReferToKeepalived(line: string): boolean {
  if (!/keepal|eepalived|vrrp\.pid|PPID/i.test(line)) return false;
  const code = line
    .replace(/(?:^|\s)#.*/, '')
    .replace(/(?:^|[;&|{]|\bthen|\belse)\s{0,64}(?:echo|printf|logger)\s(?![^|]{0,256}\|)[^;&`]{0,256}/g, '');
  const words = code.split(/[\s'"`;&|()<>=,]+/);
  if (
    words.some(
      (word) =>
        pidFile.test(word) ||
        fileOfRunningUnit.test(word) ||
        dumpOrInterface.test(word) ||
        /\/(?:init\.d|s?bin)\/keepalived$/.test(word),
    )
  )
    return true;
  if (programThatTakesNames.test(code))
    return (
      (/\bkill\b/.test(code) && code.includes('PPID')) ||
      words.some((word) => mayMatchKeepalivedProcess(word) || daemonName.test(word) || logFile.test(word))
    );
  // Without such a program, the name counts in an assignment or a list, but not in a sentence.
  return (
    code.replace(/"[^"]*"/g, (text) => (text.split(' ').length > 4 ? '' : text)).match(nameAsWord)?.[0] ===
    'keepalived'
  );
}

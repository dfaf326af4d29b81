// Forms of a check script. In each text, APP stands for the name of the form's own service, DIR for its directory, and
// FILE for the script in that directory.

/** The values of the node attribute. `absent` means that the script is disabled. */
export type CheckResult = '0' | '1' | 'absent';

export interface CheckForm {
  /** The command in keepalived.conf. The default is FILE. */
  readonly command?: string;
  /** The bash code in FILE. */
  readonly script?: string;
  /** Shell commands that prepare the files. */
  readonly setup?: string;
  readonly user?: string;
  readonly timeoutS?: number;
  /** The result, if it does not depend on the service. */
  readonly always?: CheckResult;
}

const processSearches: readonly CheckForm[] = [
  { command: '/usr/bin/pgrep -f APP' },
  { command: 'pgrep -f DIR/APP' },
  { command: "/usr/bin/pgrep -f 'APP 900'" },
  { command: '/usr/bin/pgrep -u root -fi APP', user: 'nobody' },
  { command: '/usr/bin/pgrep -x APP' },
  { command: '/usr/bin/pkill -0 -f APP' },
  { command: '/usr/bin/pkill -0 APP' },
  { command: '/usr/bin/killall -0 APP' },
  { command: '/usr/bin/ps -C APP' },
  { command: '/usr/bin/env pgrep -f APP' },
  { command: "/bin/sh -c 'pidof APP'" },
  { command: "/bin/sh -c 'exec pgrep -f APP'" },
  { command: "/bin/sh -c 'ps -ef | grep APP | grep -qv grep'" },
  { script: 'pgrep -f APP >/dev/null' },
  { script: '[ "$(ps -C APP --no-header | wc -l)" -gt 0 ]' },
  { script: 'ps auxww | grep APP | grep -v grep' },
  { script: 'ps -eo comm | grep -x APP' },
  { script: 'pgrep -fc "$1" >DIR/count; (($(<DIR/count) > 1))', command: 'FILE APP' },
  { script: 'pgrep -f "$1" >DIR/found; grep -vx $$ DIR/found', command: '/bin/bash FILE APP' },
  // This script gives way to an earlier run of itself.
  { script: 'pgrep -f "$0" >DIR/runs; grep -vx $$ DIR/runs && exit 0; pidof APP' },
];

const otherTests: readonly CheckForm[] = [
  { command: '/usr/bin/pgrep -F DIR/pid' },
  { script: 'kill -0 "$(cat DIR/pid)"' },
  { script: 'test -d "/proc/$(<DIR/pid)"', user: 'nobody' },
  { script: '! flock -n DIR/lock true' },
  { command: '/usr/bin/fuser -s DIR/lock' },
  { command: '/usr/bin/curl -sf http://127.0.0.1:8080/' },
  { script: `[ "$(curl -so /dev/null -w '%{http_code}' http://127.0.0.1:8080/)" = 200 ]` },
  { command: "/bin/bash -c '</dev/tcp/127.0.0.1/8080'" },
  { script: 'ss -ltn | grep -q :8080' },
  { script: 'set -e; echo a >/dev/stdout; echo b >/dev/stderr; pidof APP', user: 'nobody' },
  { script: 'head -c 3000000 /dev/zero && pidof APP' },
  { script: 'pidof APP || { sleep 900 & exit 1; }' },
  { script: 'pidof APP || kill -- -$$; exit 0' },
  { script: 'pidof APP || exit 124' },
  {
    script: '. "$(dirname "$0")/settings" && pidof "$name"',
    setup: 'echo name=APP >settings; mkdir links; ln -s ../check links/other',
    command: 'DIR/links/other',
  },
];

const surroundings: readonly CheckForm[] = [
  { script: 'sleep 900', timeoutS: 1, always: '1' },
  { script: "trap '' TERM; sleep 900", timeoutS: 1, always: '1' },
  { script: "trap 'exit 0' TERM; sleep 900; exit 1", timeoutS: 3, always: '0' },
  { script: '[[ $PWD == / && $(umask) == 0177 && /dev/stdin -ef /dev/null ]]', always: '0' },
  { script: 'for number in {3..20}; do [ ! -e /proc/$$/fd/$number ] || exit 1; done', always: '0' },
  { command: "/usr/bin/grep -Ezq 'SigBlk:.0+.SigIgn:.[0-9a-f]{9}0000000' /proc/self/status", always: '0' },
  { script: '[ "$(id -Gn)" = daemon ]', user: 'nobody daemon', always: '0' },
];

const permissions: readonly CheckForm[] = [
  { setup: 'chmod 777 FILE', always: 'absent' },
  { setup: 'chown nobody FILE', always: 'absent' },
  { setup: 'chgrp daemon FILE; chmod 775 FILE', always: 'absent' },
  { setup: 'chmod 777 DIR', always: 'absent' },
  { setup: 'chown nobody DIR; chmod 1755 DIR', always: 'absent' },
  { setup: 'mkdir -m 777 open; mv check open; ln -s open/check check', always: 'absent' },
  { setup: 'chmod 777 FILE', user: 'nobody root', always: 'absent' },
  { setup: 'chmod 4777 FILE', user: 'nobody', always: 'absent' },
  { setup: 'chmod 2777 FILE', user: 'nobody', always: 'absent' },
  { setup: 'chmod 775 FILE', always: '0' },
  { setup: 'chgrp daemon FILE', always: '0' },
  { setup: 'chmod 1777 DIR', always: '0' },
  { setup: 'chmod 777 FILE', user: 'nobody', always: '0' },
  { setup: 'chmod 777 FILE', command: '/bin/bash FILE', always: '0' },
];

export const checkForms: readonly CheckForm[] = [
  ...surroundings,
  ...processSearches,
  ...otherTests,
  ...permissions,
];

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

function isDetectedAsKeepalivedCheck(code: string): boolean {
  const program = `set -euo pipefail; declare -A hooks; . templates/scripts/try-scripts.sh
    if node_does_script_test_for_running_keepalived <<<"$1"; then echo yes; else echo no; fi`;
  const { stdout, stderr } = spawnSync('bash', ['-c', program, 'bash', code], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  expect(stderr).toBe('');
  return stdout === 'yes\n';
}

it.each([
  'systemctl status keepalived',
  'systemctl is-active --quiet keepalived.service || exit 1',
  'service keepalived status',
  'pkill -0 keepalived',
  '/usr/bin/killall -s 0 keepalived',
  'pgrep -x "keepalived"',
  'pidof /usr/sbin/keepalived',
  'count=$(ps -C keepalived --no-header | wc -l)',
  'ps aux | grep [k]eepalived',
  'kill -0 $(pidof keepalived)',
  'kill -0 $(cat /run/keepalived.pid)',
])('preflight sees that a check asks whether Keepalived runs: %s', (code) => {
  expect(isDetectedAsKeepalivedCheck(code)).toBe(true);
});

it.each([
  'pgrep nginx || systemctl stop keepalived',
  'pidof nginx || killall keepalived',
  'kill $(cat /run/keepalived.pid)',
  'ps aux | grep nginx | grep -v keepalived',
  'ps -C nginx >>/etc/keepalived/keepalived.log',
  'logger -t check "ps finds no nginx for keepalived"',
  'true # pgrep keepalived',
])('preflight does not take this for such a question: %s', (code) => {
  expect(isDetectedAsKeepalivedCheck(code)).toBe(false);
});

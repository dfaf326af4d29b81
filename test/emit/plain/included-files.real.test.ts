import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-includes-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const { plan } = planNodes(renderVrrpPair({ lines: 'notify /bin/tell' }), { plain: true });
const rollback = emitArtefacts(plan, ['rollback.sh'])[0]?.text ?? '';

/** Runs the functions of rollback.sh, its warning up to the question, and the loop that hides the notify lines. */
function runQuietStart(line: string, includedText: string): string {
  writeFileSync(join(folder, 'keepalived.conf'), `${line}\nnotify /bin/tell\n`);
  writeFileSync(join(folder, 'other.conf'), includedText);
  rmSync(join(folder, 'kp2pcm-quiet.conf'), { force: true });
  const sections = [
    /^run_function\(\).*?(?=^run_steps "\$@")/ms,
    /^keeps_notify=.*?(?=^read -r answer)/ms,
    /^conf=.*?^done$/ms,
  ].map((pattern) => pattern.exec(rollback)?.[0]);
  const script = `set -euo pipefail
    nodes=(lb1) active=(lb1) ssh_options=() state=${folder}
    ssh() { bash -s; }
    on() { eval "\${*:2}"; }
    mount() { echo "The notify lines are hidden."; }
    show_vips() { :; }
    ${sections.join('\n').replace(/\/etc\/keepalived|\/run(?=\/)/g, folder)}`;
  const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', script], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
  return stdout;
}

describe('the plain rollback.sh', () => {
  it.each([
    ['only the word "include"', 'script "/bin/check --include web"', 'notify_backup /bin/stop'],
    ['an include of a file without notify lines', 'include other.conf', '# notify_backup /bin/stop'],
  ])('starts Keepalived without notify scripts if keepalived.conf has %s', (_, line, includedText) => {
    expect(runQuietStart(line, includedText)).toMatch(/^\n.*Type yes.*\nThe notify lines are hidden\.\n$/);
  });

  it.each([
    ['a file with a notify line', '@lb1 include oth*.conf', 'notify_backup /bin/stop'],
    ['files that it cannot list', 'include $DIRECTORY/other.conf', ''],
  ])('warns before it asks, and hides no notify line, if keepalived.conf includes %s', (_, line, text) => {
    expect(runQuietStart(line, text)).toMatch(
      /^Warning: .* on lb1 .*notify_backup.*Type yes to continue\.\n$/s,
    );
  });
});

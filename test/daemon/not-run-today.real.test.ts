import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { listDiagnosticCodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { findKeepalivedBinary } from './judge.ts';

const judge = findKeepalivedBinary();
const options = judge ? { keepalived: judge.release } : {};
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-not-run-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function runKeepalivedConfigTest(text: string): string {
  const file = join(folder, 'keepalived.conf');
  writeFileSync(file, text);
  const { stdout, stderr } = spawnSync('keepalived', ['--config-test', '--use-file', file], {
    encoding: 'utf8',
  });
  return stdout + stderr;
}

const script = 'vrrp_script chk {\nscript "/bin/true"\n}\n';
const buildConfigWithTrackScript = (...globals: string[]) =>
  `global_defs {\n${globals.join('\n')}\n}\n${script}${renderVrrpInstance({ interface: 'lo0', lines: 'track_script {\nchk\n}' })}`;
const secure = 'enable_script_security';
const noUser = 'Unable to set default user for vrrp script chk - removing';

const buildUnicastInstance = (lines: string) =>
  `vrrp_instance A {\nvirtual_router_id 5\n${lines}\nunicast_peer {\n192.0.2.9\n}\nvirtual_ipaddress {\n192.0.2.5/24 dev lo\n}\n}\n`;
const noInterface = '(A) Unknown interface!';

const hasAccount = spawnSync('id', ['keepalived_script']).status === 0;

describe.skipIf(!judge)('the installed Keepalived', () => {
  // Skip this test if the user keepalived_script exists on this machine. Keepalived would then keep the scripts instead
  // of removing them.
  it.skipIf(hasAccount).each([
    ['script security alone', buildConfigWithTrackScript(secure), true],
    ['no script security', buildConfigWithTrackScript(), false],
    ['a script_user', buildConfigWithTrackScript(secure, 'script_user root'), false],
    [
      'script security after a notify_fifo without a user',
      buildConfigWithTrackScript(`notify_fifo ${folder}/fifo`, secure),
      false,
    ],
    [
      'script security after a notify_fifo with a user',
      buildConfigWithTrackScript(`notify_fifo ${folder}/fifo root`, secure),
      true,
    ],
  ])('removes a track script exactly if kp2pcm reports KP158: %s', (_, text, isRemoved) => {
    expect(runKeepalivedConfigTest(text).includes(noUser)).toBe(isRemoved);
    expect(listDiagnosticCodes(translateSingleFile(text, options)).includes('KP158')).toBe(isRemoved);
  });

  it.each([
    ['without an interface', 'unicast_src_ip 192.0.2.8'],
    ['on an interface', 'interface lo0\nunicast_src_ip 192.0.2.8'],
  ])('refuses a unicast instance %s exactly if kp2pcm reports KP158', (_, lines) => {
    const text = buildUnicastInstance(lines);
    const codes = listDiagnosticCodes(translateSingleFile(text, options));
    expect(codes.includes('KP158')).toBe(runKeepalivedConfigTest(text).includes(noInterface));
  });
});

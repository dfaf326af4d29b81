import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { path, kp2pcm } = useTemporaryDirectory();

const texts = {
  'lb1.conf': `include checks.conf\n${buildSampleKeepalivedConf(150)}`,
  'lb2.conf': buildSampleKeepalivedConf(100),
  'checks.conf': 'vrrp_script été {\nscript "/usr/bin/test -e /tmp/été"\n}\n',
  'kp2pcm.yaml': 'cluster:\n  name: shop\n',
};

test('configurations, included files and kp2pcm.yaml give the same plan in UTF-16 as in UTF-8', async () => {
  const plans = [];
  for (const encoding of ['utf8', 'utf16le'] as const) {
    for (const [name, text] of Object.entries(texts)) {
      const saved = encoding === 'utf8' ? text : `\ufeff${text.replaceAll('\n', '\r\n')}`;
      writeFileSync(path(name), saved, encoding);
    }
    plans.push(await kp2pcm(['--emit', 'plan', 'lb1.conf', 'lb2.conf']));
  }
  expect(plans[0]?.stdout).toContain('"name": "shop"');
  expect(plans[1]).toEqual(plans[0]);
});

/** Writes each character of a text as one byte. */
function writeBytes(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text, 'latin1');
  }
}

test.each([
  ['Latin-1', 'f\xfcr'],
  ['GBK that nearly fills the line buffer of Keepalived', '\xb2\xe2'.repeat(500)],
])('comments in %s do not change the plan', async (_, foreign) => {
  const translate = (comment: string) => {
    writeBytes({
      'lb1.conf': `# ${comment}\n${buildSampleKeepalivedConf(150)}! ${comment}\n`,
      'kp2pcm.yaml': `cluster:\n  name: shop # ${comment}\n`,
    });
    return kp2pcm(['--emit', 'plan', 'lb1.conf']);
  };
  const { stdout } = await translate('x');
  expect(stdout).toContain('"name": "shop"');
  expect(await translate(foreign)).toMatchObject({ exitCode: 0, stdout });
});

const instance = renderVrrpInstance();

const toUtf16 = (text: string): string => Buffer.from(text, 'utf16le').toString('latin1');
const appended = 'include more.conf\n';
const mixedEncodings = new RegExp(
  `KP063.*change its encoding.*lb1\\.conf:${instance.split('\n').length}:`,
  's',
);

test.each([
  [
    'a Latin-1 path',
    `\nvrrp_script c {\nscript /opt/pr\xfcfe\n}\n${instance}`,
    /KP063.*lb1\.conf:3:15.*iconv/s,
  ],
  ['gzip', gzipSync(instance).toString('latin1'), /KP001\]: lb1\.conf is not text.*unpack it/s],
  ['line ends of old Macs', instance.replaceAll('\n', '\r'), /KP001\]: lb1\.conf .*old Macs.*tr '/s],
  ['cut-off UTF-16', toUtf16(`\ufeff${instance}`).slice(0, -1), /KP063/],
  ['ASCII after UTF-16', toUtf16(`\ufeff${instance}`) + appended, mixedEncodings],
  ['ASCII after a last comment in UTF-16', toUtf16(`\ufeff${instance}# end`) + appended, mixedEncodings],
  ['UTF-16 after ASCII', instance + toUtf16(appended), mixedEncodings],
])('a configuration with %s gets an error and no plan', async (_, text, message) => {
  writeBytes({ 'lb1.conf': text });
  const { exitCode, stdout, stderr } = await kp2pcm(['lb1.conf']);
  expect([exitCode, stdout]).toEqual([3, '']);
  expect(stderr).toMatch(message);
});

test('the error about a password that is not UTF-8 shows no part of it', async () => {
  const lines = ['authentication {', 'auth_type PASS', 'auth_pass tul\xfcip', '}'];
  writeBytes({ 'lb1.conf': renderVrrpInstance({ lines }) });
  const { stderr } = await kp2pcm(['lb1.conf']);
  expect(stderr).toContain('error[KP063]');
  expect(stderr).not.toMatch(/tul|\ufffd/);
});

function translateWithCheckScript(code: string) {
  const lines = ['track_script {', 'chk', '}'];
  writeBytes({
    'lb1/etc/keepalived/keepalived.conf': `vrrp_script chk {\nscript /opt/chk\n}\n${renderVrrpInstance({ lines })}`,
    'lb1/opt/chk': `#!/bin/sh\n# pr\xfcfe\n${code}\n`,
  });
  return kp2pcm(['--emit', 'plan', 'lb1/']);
}

test('a script may print a message in Latin-1', async () => {
  const { exitCode, stdout } = await translateWithCheckScript(
    'pidof nginx || { echo "l\xe4uft nicht"; systemctl stop keepalived; }',
  );
  expect(exitCode).toBe(0);
  expect(stdout).toContain('"old": "systemctl stop keepalived"');
});

test('a word of a script that the plan needs must be UTF-8', async () => {
  const { exitCode, stderr } = await translateWithCheckScript(
    'pidof nginx || systemctl stop keepalived "pr\xfcfe"',
  );
  expect(stderr).toMatch(/error\[KP063\]: line 3 of \S*opt\/chk is not UTF-8/);
  expect(exitCode).toBe(3);
});

test('a script with a NUL byte is reported as not read', async () => {
  const { exitCode, stdout, stderr } = await translateWithCheckScript('pidof ngi\0nx');
  expect(exitCode).toBe(0);
  expect(stdout + stderr).toContain('it has a NUL byte');
});

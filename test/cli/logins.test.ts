import { describe, expect, it } from 'vitest';
import { findNearestLogins, listCollectedLogins, recordLogin } from '../../src/cli/collect/logins.ts';
import { readScriptToRun } from '../../src/cli/run-script/script-to-run.ts';
import type { CliIo } from '../../src/cli/session.ts';
import { readStoredFile } from '../earlier-releases/stored/archive.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const workplace = useTemporaryDirectory();

const buildIo = (cwd: string) =>
  ({ cwd: workplace.path(cwd), env: { HOME: workplace.path('home') } }) as unknown as CliIo;

const readScript = (name: string) =>
  readScriptToRun([name], { ...buildIo('out'), stdin: {}, stdout: {}, stderr: {} } as CliIo);

function collect(cwd: string, directory: string, destination: string): void {
  workplace.write({ [`${directory}/kp2pcm-facts.json`]: '{"name":"lb1.example.com"}' });
  recordLogin({ destination, name: 'lb1.example.com', directory: workplace.path(directory) }, buildIo(cwd));
}

function findLogins(cwd: string, script: string, node = 'lb1'): string[] {
  const path = workplace.path(script);
  return findNearestLogins(node, path, listCollectedLogins(path, buildIo(cwd))).map(
    ({ destination }) => destination,
  );
}

describe('the login for kp2pcm run', () => {
  it('is the latest one of collect, also for a script that is archived elsewhere', () => {
    collect('work', 'work/hosts/a', 'root@a');
    collect('work', 'work/hosts/a', 'admin@a');
    expect(findLogins('other', 'work/out/migrate.sh', 'lb1.example.com')).toEqual(['admin@a']);
    expect(findLogins('work', 'archive/2024/rollback.sh')).toEqual(['admin@a']);
  });

  it('is not that of another site whose nodes have the same names', () => {
    collect('', 'test/a', 'admin@a');
    collect('', 'live/b', 'admin@b');
    expect(findLogins('', 'live/out/migrate.sh')).toEqual(['admin@b']);
    expect(findLogins('', 'out/migrate.sh').sort()).toEqual(['admin@a', 'admin@b']);
    collect('first', 'first/c', 'admin@c');
    expect(findLogins('second', 'second/out/migrate.sh')).not.toContain('admin@c');
  });

  it('is the name of a collected directory that has no record, unless ssh would take it for an option', () => {
    workplace.write({ 'a/kp2pcm-facts.json': '{"name":"lb1"}', '-v/kp2pcm-facts.json': '{"name":"lb1"}' });
    expect(findLogins('', 'out/migrate.sh')).toEqual(['a']);
  });
});

it.each([
  [['missing.sh'], "'missing.sh' cannot be read"],
  [['lb1.conf'], "'lb1.conf' is not a migrate.sh"],
  [['migrate.sh'], 'the script does not have the names of its nodes'],
  [['--login', 'lb1:22', 'migrate.sh'], "'lb1:22' is not a host"],
  [['--on-node', '/var/lib/kp2pcm/cluster/scripts/check.sh'], '--on-node needs --login'],
  [['--login', 'lb1', '--device-login', 'lb3', 'migrate.sh'], 'does not use a quorum device'],
  [['migrate.sh', '--password-file', 'gone'], "'gone' cannot be read"],
])('kp2pcm run %j is refused before it connects', async (words, message) => {
  workplace.write({ 'lb1.conf': buildSampleKeepalivedConf(100) });
  workplace.write({ 'migrate.sh': (await workplace.kp2pcm(['lb1.conf'])).stdout });
  expect(await workplace.kp2pcm(['run', ...words], { env: { KP_SSH: 'false' } })).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

it('kp2pcm run finds the quorum device in the scripts', async () => {
  workplace.write({ 'a.conf': buildSampleKeepalivedConf(100), 'b.conf': buildSampleKeepalivedConf(90) });
  await workplace.kp2pcm(['--quorum-device=vote', '-o', 'out', 'a.conf', 'b.conf']);
  for (const name of ['migrate.sh', 'check.sh']) expect(readScript(name)).toHaveProperty('device', 'vote');
});

it('kp2pcm run recognises the plain scripts of 1.0.0, and finds their quorum device', () => {
  // The stored directory has no quorum device. 1.0.0 wrote these lines for one.
  const lines = {
    'migrate.sh':
      'device=vote # The quorum device. pcs registers the cluster there, and changes nothing else.',
    'check.sh': 'device=vote',
  };
  for (const [name, line] of Object.entries(lines)) {
    const text = readStoredFile('1.0.0 with --plain', `out/${name}`);
    workplace.write({ [`out/${name}`]: text.replace(/^state=/m, `${line}\n$&`) });
    expect(readScript(name)).toMatchObject({ isPlain: true, device: 'vote' });
  }
});

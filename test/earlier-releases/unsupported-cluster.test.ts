import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { getScriptPart } from '../../templates/scripts/index.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { readStoredFile, type StoredSite } from './stored/archive.ts';

const workplace = useTemporaryDirectory();

type Release = StoredSite | 'today';
type Files = Readonly<Record<string, string>>;

function readScript(release: Release, name: 'migrate.sh' | 'rollback.sh'): string {
  if (release !== 'today') return readStoredFile(release, `out/${name}`);
  return emitArtefacts(planNodes(renderVrrpPair()).plan, [name])[0]?.text ?? '';
}

const storeScripts = (release: Release, directory = 'scripts'): Files => ({
  [`${directory}/migrate.sh`]: readScript(release, 'migrate.sh'),
  [`${directory}/rollback.sh`]: readScript(release, 'rollback.sh'),
});
const migrateFully = (release: Release): Files => ({
  serial: '7\n',
  pushed: 'sum\n',
  ...storeScripts(release),
});
const migratePlainly = (release: Release): Files => ({
  pushed: '',
  'rollback.sh': readScript(release, 'rollback.sh'),
});
const update = (from: Release, to: Release): Files => ({
  ...migrateFully(to),
  ...storeScripts(from, 'scripts-before'),
});
const interrupted = { 'planned.xml': '', 'undo-untold': '' };

function findRollback(files: Files): string {
  workplace.write(files);
  const code = `${getScriptPart('unsupported-cluster')}node_find_rollback_of_unsupported_cluster "$0"`;
  const output = execFileSync('bash', ['-euo', 'pipefail', '-c', code, workplace.path()], {
    encoding: 'utf8',
  });
  return output.trim().replace(`${workplace.path()}/`, '');
}

it.each<[string, () => Files, string]>([
  ['0.1.0 has migrated', () => ({ pushed: '' }), 'none'],
  ['0.2.0 has migrated', () => ({ pushed: 'sum\n', ...storeScripts('0.2.0') }), 'scripts/rollback.sh'],
  ['0.3.0 has migrated with --plain', () => migratePlainly('0.3.0 with --plain'), 'rollback.sh'],
  ['0.4.0 has migrated', () => migrateFully('0.4.0'), 'scripts/rollback.sh'],
  ['0.8.0 has migrated', () => migrateFully('0.8.0'), 'scripts/rollback.sh'],
  ['0.9.1 has migrated', () => migrateFully('0.9.1'), 'scripts/rollback.sh'],
  ['an undo has returned to 0.9.1', () => update('1.0.0', '0.9.1'), 'scripts/rollback.sh'],
  [
    '1.0.0 has not finished updating',
    () => ({ ...update('0.9.1', '1.0.0'), ...interrupted }),
    'scripts/rollback.sh',
  ],
])('a cluster that %s is refused', (_, listFiles, rollback) => {
  expect(findRollback(listFiles())).toBe(rollback);
});

it.each<[string, () => Files]>([
  ['1.0.0 has migrated', () => migrateFully('1.0.0')],
  ['1.0.0 has migrated with --plain', () => migratePlainly('1.0.0 with --plain')],
  ['1.0.0 has migrated from a pipe', () => ({ serial: '7\n', pushed: 'sum\n' })],
  ['1.0.0 has updated from 0.9.1', () => update('0.9.1', '1.0.0')],
  ['1.0.0 has updated without the step check', () => ({ ...update('0.9.1', '1.0.0'), 'undo-untold': '' })],
  [
    '1.0.0 has migrated with an older rollback.sh',
    () => ({ ...migrateFully('1.0.0'), 'scripts/rollback.sh': readScript('0.9.1', 'rollback.sh') }),
  ],
  ['this release has not finished updating', () => ({ ...update('1.0.0', 'today'), ...interrupted })],
  ['this release has migrated', () => migrateFully('today')],
  ['0.9.1 has rolled back', () => ({ serial: '9\n', 'planned.xml': '', ...storeScripts('0.9.1') })],
])('a cluster that %s is not refused', (_, listFiles) => {
  expect(findRollback(listFiles())).toBe('');
});

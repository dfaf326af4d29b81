import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { requireTool } from '../../require-tool.ts';
import { plainPlans } from './plain-plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-plain-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const templates = new URL('../../../templates/plain/', import.meta.url);
const templateLines = new Set(
  readdirSync(templates, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.hbs'))
    .flatMap((name) => readFileSync(new URL(name, templates), 'utf8').split('\n')),
);

const scripts = plainPlans.flatMap(({ name: fixture, plan }) => {
  const inDirectory = emitArtefacts(plan).filter(({ executable }) => executable);
  const alone = emitArtefacts(plan, ['migrate.sh']).map(({ text }) => ({ name: 'alone.sh', text }));
  return [...inDirectory, ...alone].map(({ name, text }) => ({
    name: `${fixture.replace('/', '-')}-${name}`,
    text,
    // Record which kinds of line the script contains, so that ShellCheck can run on a few scripts that cover all kinds.
    // Lines with filled-in values are grouped by their first words.
    kinds: new Set(
      text
        .split('\n')
        .map((line) => (templateLines.has(line) ? line : (/^on\S* \S{0,4}/.exec(line)?.[0] ?? ''))),
    ),
    length: text.length,
  }));
});

const hostile = scripts.filter(({ name }) => /^hostile-scripts-(?:migrate|rollback)/.test(name));
const chosen = runsEverything
  ? scripts
  : [...new Set([...selectInputsCoveringAllFeatures(scripts), ...hostile])];
/** ShellCheck needs over ten minutes for all scripts, which is too close to the time limit of one test. */
const scriptsPerTest = 50;
const batchCount = Math.max(1, Math.ceil(chosen.length / scriptsPerTest));

describe('the plain scripts', () => {
  it.skipIf(!requireTool('shellcheck')).each(Array.from({ length: batchCount }, (_, index) => index))(
    'pass ShellCheck: batch %$',
    (index) => {
      const batch = chosen.slice(index * scriptsPerTest, (index + 1) * scriptsPerTest);
      for (const { name, text } of batch) writeFileSync(join(folder, name), text);
      const words = ['--format=gcc', ...batch.map(({ name }) => name)];
      const { stdout, stderr } = spawnSync('shellcheck', words, { cwd: folder, encoding: 'utf8' });
      expect([chosen.length > 4, stdout + stderr]).toEqual([true, '']);
    },
  );

  it('give pcs exactly the commands of the plan, with the parameters for newer agents', () => {
    for (const { name, plan } of plainPlans.filter(({ plan }) => plan.secrets.length === 0)) {
      const text = emitArtefacts(plan, ['migrate.sh'])[0]?.text ?? '';
      const [, section = ''] =
        /^pcs cluster cib new\.xml .*\n(?:#.*\n)*\{\n([\s\S]*?)^\} 2>&1 /m.exec(text) ?? [];
      const recorders = `pcs() { printf '%s\\0' pcs "\${@:3}"; }; cibadmin() { printf '%s\\0' cibadmin "$@"; }`;
      const names = plan.nodes.flatMap((node) => (node.variable ? [[node.variable, node.name]] : []));
      const env = { ...process.env, ...Object.fromEntries(names) };
      const { stdout } = spawnSync('bash', ['-euc', `${recorders}\n${section}`], { env, encoding: 'utf8' });
      const planned = plan.commands.flatMap(({ step, argv }) => {
        if (step !== 'configure') return [];
        if (!argv[4]?.endsWith('IPaddr2')) return argv;
        const end = argv.indexOf('op');
        return [...argv.slice(0, end), 'check_link_status=false', 'proto=255', ...argv.slice(end), '--force'];
      });
      expect(stdout.split('\0').slice(0, -1), name).toEqual(planned);
    }
  });

  it.each(['migrate.sh', 'backup.sh', 'rollback.sh', 'check.sh'])(
    'refuse an option such as --dry-run: %s',
    (name) => {
      const script = scripts.find((candidate) => candidate.name === `pairs-active-passive-${name}`);
      mkdirSync(join(folder, 'options'), { recursive: true });
      const path = join(folder, 'options', name);
      writeFileSync(path, script?.text ?? '');
      // Set PATH to a directory without programs. If the script wrongly accepted the option, it could then do no harm.
      const { status, stderr } = spawnSync('/bin/bash', [path, '--dry-run'], {
        env: { PATH: folder },
        encoding: 'utf8',
      });
      expect([status, stderr]).toEqual([2, expect.stringContaining('this script has no options')]);
    },
  );
});

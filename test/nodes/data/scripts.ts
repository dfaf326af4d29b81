import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { spawnSync } from '../../../src/cli/nodes/run-command.ts';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { createMemoryTree } from '../../memory-tree.ts';
import { nodeNames } from './data-nodes.ts';

type Files = Readonly<Record<string, string>>;
type Script = { readonly name: string; readonly text: string };

const isScriptOrReport = (name: string): boolean => name.endsWith('.sh') || name === 'MIGRATION.md';

/** Translates the files of both nodes with these sources. */
export function generateScripts(files: Files, yaml: string): Script[] {
  const { plan, diagnostics } = translate({
    nodes: nodeNames.map((name) => ({
      name,
      named: true,
      path: `${name}/etc/keepalived/keepalived.conf`,
      absoluteIncludes: 'own-tree',
    })),
    files: createMemoryTree(files),
    options: { companion: parseCompanion(yaml) },
  });
  assert.ok(plan, JSON.stringify(diagnostics));
  return emitArtefacts(plan).filter(({ name }) => isScriptOrReport(name));
}

/** Translates them with the built command of another checkout. */
export function generateScriptsOfRelease(checkout: string, files: Files, yaml: string): Script[] {
  const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-data-'));
  try {
    for (const [path, text] of Object.entries({ ...files, 'kp2pcm.yaml': yaml })) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text, { mode: path.endsWith('.sh') ? 0o755 : 0o644 });
    }
    const words = [resolve(checkout, 'dist/kp2pcm.cjs'), ...nodeNames, '-o', 'out'];
    const { stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
    assert.ok(readdirSync(cwd).includes('out'), stderr);
    return readdirSync(join(cwd, 'out'))
      .filter(isScriptOrReport)
      .map((name) => ({ name, text: readFileSync(join(cwd, 'out', name), 'utf8') }));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Multiplies the interval and the timeout of each monitor. At the usual pace, they alone occupy a user-mode kernel. */
export function slowDownMonitors(script: string, factor: number): string {
  return script.replace(/ op monitor(?: \S+=\S+)+/g, (operation) =>
    operation.replace(/(?<==)\d+(?=s\b)/g, (seconds) => `${Number(seconds) * factor}`),
  );
}

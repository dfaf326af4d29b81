// npm run tool -- prove:nfs [--nodes 2|3] [--files N] [--files-v3 N] [--skip-drill] [--skip-faults]: migrates
// the example of docs/guide/nfs.md in a user-mode kernel while clients of NFS 4.2 and NFS 3 write files.
// A version with 0 files has no client. Run it as root.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { describeMissingRequirement } from '../harness/require-cluster.ts';
import { getTestProgramPath } from '../harness/test-programs.ts';
import { printLine } from '../prove/watch.ts';
import { fetchServerPackage } from './example-cluster.ts';
import { proveKernelNfs } from './kernel-proof.ts';

/** The kernel has no network and is slow, so the download and the translation happen before it starts. */
async function startKernel(servers: readonly string[]): Promise<number> {
  const { translateExample } = await import('./example-scripts.ts');
  await fetchServerPackage();
  const scripts = mkdtempSync(join(tmpdir(), 'kp2pcm-nfs-'));
  try {
    for (const { name, text } of translateExample(servers)) writeFileSync(join(scripts, name), text);
    const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--scripts', scripts];
    return spawnSync(getTestProgramPath('in-kernel.sh'), again, { stdio: 'inherit' }).status ?? 1;
  } finally {
    rmSync(scripts, { recursive: true });
  }
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      nodes: { type: 'string', default: '3' },
      files: { type: 'string', default: '100000' },
      'files-v3': { type: 'string', default: '10000' },
      'skip-drill': { type: 'boolean', default: false },
      'skip-faults': { type: 'boolean', default: false },
      scripts: { type: 'string' },
    },
  });
  const counts = [['4.2', values.files] as const, ['3', values['files-v3']] as const];
  if (!/^[23]$/.test(values.nodes) || counts.some(([, count]) => !/^\d{1,6}$/.test(count))) {
    printLine(
      'usage: npm run tool -- prove:nfs [--nodes 2|3] [--files N] [--files-v3 N] [--skip-drill] [--skip-faults]',
    );
    return 2;
  }
  const why = describeMissingRequirement();
  if (why !== undefined) {
    printLine(`A test cluster cannot run here: ${why}`);
    return 1;
  }
  const servers = ['node1', 'node2', 'node3'].slice(0, Number(values.nodes));
  if (values.scripts === undefined) return startKernel(servers);
  const files = Object.fromEntries(
    counts.flatMap(([version, count]) => (Number(count) > 0 ? [[version, Number(count)]] : [])),
  );
  const failures = await proveKernelNfs({
    servers,
    files,
    scripts: values.scripts,
    skipsDrill: values['skip-drill'],
    skipsFaults: values['skip-faults'],
  });
  printLine(failures.length === 0 ? 'The proof has succeeded.' : `FAILED:\n${failures.join('\n')}`);
  return failures.length === 0 ? 0 : 1;
}

process.exitCode = await main();

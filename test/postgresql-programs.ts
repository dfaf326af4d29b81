import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { requireTool } from './require-tool.ts';

/** Finds the programs in KP2PCM_POSTGRESQL, or else those of Debian's newest PostgreSQL, which are not in the PATH. */
export function findPostgresPrograms(): { readonly bindir: string; readonly release: number } | undefined {
  if (!requireTool('pg_ctlcluster')) return undefined;
  const newest = Math.max(...readdirSync('/usr/lib/postgresql').map(Number));
  const bindir = process.env['KP2PCM_POSTGRESQL'] ?? `/usr/lib/postgresql/${newest}/bin`;
  if (!requireTool(`${bindir}/postgres`)) return undefined;
  const version = execFileSync(`${bindir}/postgres`, ['--version'], { encoding: 'utf8' });
  return { bindir, release: Number(/\d+/.exec(version)?.[0]) };
}

import { spawnSync } from 'node:child_process';
import { expect } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import type { TestDirectory } from '../../cli/cli-run.ts';
import { buildNodeFiles, type Setup } from '../../obstacles/judged-nodes.ts';

export type Files = Readonly<Record<string, string>>;

const parts = [
  'keepalived-options',
  'keepalived-settings',
  'scan-commands',
  'find-controls',
  'describe-controls',
];
export const search =
  'node_expand_keepalived_conf keepalived.service 2>/dev/null | node_find_keepalived_controls keepalived.service';
let nodeCount = 0;

/** Runs code in namespaces whose /etc, /opt and /var/spool have only these files. systemctl reads the units there. */
export function runOnNodeWithJobs(
  workplace: TestDirectory,
  setup: Setup,
  files: Files,
  code = search,
  awk = 'awk',
): string[] {
  const root = `node${nodeCount++}`;
  const own = Object.entries(buildNodeFiles(setup)).flatMap(([path, text]) =>
    path.startsWith('lb1/') ? [[path.slice(3), text]] : [],
  );
  workplace.write(
    Object.fromEntries([...own, ...Object.entries(files)].map(([path, text]) => [root + path, `${text}\n`])),
  );
  const input = `set -euo pipefail
    mkdir -p etc/alternatives opt var/spool run; chmod -R +x .
    ln -s "$(realpath "$(type -P ${awk})")" etc/alternatives/awk
    for directory in etc opt var/spool run; do mount --bind $directory /$directory; done
    ${parts.map(getScriptPart).join('\n')}
    systemctl() { if [[ $1 != show ]]; then command systemctl --root=/ "$@"; fi; }
    ${code}`;
  const { status, stdout, stderr } = spawnSync('unshare', ['-mnpf', '--mount-proc', 'bash', '--norc'], {
    input,
    cwd: workplace.path(root),
    encoding: 'utf8',
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
  });
  expect([status, stderr]).toEqual([0, '']);
  return stdout.split('\n').slice(0, -1);
}

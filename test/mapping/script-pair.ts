import { posix } from 'node:path';
import { parseCompanion } from '../companion/companion-of.ts';
import { translate } from '../lazy-advice.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/** Maps paths to texts. A relative path starts in /etc/keepalived. */
export type Files = Readonly<Record<string, string>>;

interface ScriptPair {
  /** The lines in the instance, and the blocks before it. */
  readonly lines: readonly string[];
  readonly blocks?: string;
  readonly files: Files;
  /** The files of n2, if they differ from those of n1. */
  readonly filesOfSecondNode?: Files | undefined;
  readonly yaml?: string | undefined;
  readonly manageServices?: boolean;
}

/** Builds the nodes n1 and n2 together with copies of their script files. */
export function buildScriptPair(pair: ScriptPair) {
  const { lines, blocks = '', files, filesOfSecondNode = files, yaml, manageServices = false } = pair;
  const nodes = ['n1', 'n2'].map((name) => ({
    ...{ name, named: true, path: `${name}/etc/keepalived/keepalived.conf` },
    absoluteIncludes: 'own-tree' as const,
  }));
  const entries = [files, filesOfSecondNode].flatMap((own, index) =>
    Object.entries({
      'keepalived.conf': blocks + renderVrrpInstance({ priority: 150 - 50 * index, lines: [...lines] }),
      ...own,
    }).map(([name, text]) => [`n${index + 1}${posix.resolve('/etc/keepalived', name)}`, text]),
  );
  const options = { manageServices, ...(yaml && { companion: parseCompanion(yaml) }) };
  return { nodes, files: createMemoryTree(Object.fromEntries(entries)), options };
}

export function translateScriptPair(pair: ScriptPair) {
  const { plan, diagnostics } = translate(buildScriptPair(pair));
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  return {
    plan,
    find: (code: string) => diagnostics.find((diagnostic) => diagnostic.code === code),
    isReplaced: (plan.replacedScripts ?? []).some(({ script }) => script.includes('main.sh')),
  };
}

export const checkBlock = 'vrrp_script chk {\nscript /etc/keepalived/main.sh\n}\n';
export const trackCheck = 'track_script {\nchk\n}';

/** Translates a pair that tracks the check main.sh, and whose notify lines start and stop nginx. */
export function translateNginxCheck(files: Files, filesOfSecondNode?: Files) {
  const lines = [trackCheck, 'notify_master "systemctl start nginx"', 'notify_backup "systemctl stop nginx"'];
  return translateScriptPair({ lines, blocks: checkBlock, files, filesOfSecondNode, manageServices: true });
}

/** Translates a pair with the notify script main.sh, and a service that mounts /dev/sdb1 on /data. */
export function translateMountScript(files: Files, filesOfSecondNode?: Files) {
  const yaml = `fencing: none
services:
  disk:
    follows: VI_1
    filesystem: { device: /dev/sdb1, directory: /data, type: ext4 }
`;
  return translateScriptPair({ lines: ['notify /etc/keepalived/main.sh'], files, filesOfSecondNode, yaml });
}

import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import type { NotifyScript } from '../../../keepalived/node-configuration.ts';
import type { Obstacle, ScriptFile } from '../../../keepalived/scripts/script-run.ts';
import { isCallOfScript } from '../../../keepalived/services/script-files.ts';

/**
 * Describes the copy of a notify script that has no storage command which kp2pcm can reach, although the copy on
 * another node has one. The result names the first line in which the two copies differ.
 */
export function describeCopyWithoutStorage(
  script: NotifyScript,
  otherScript: NotifyScript,
  { configurations }: FailoverCluster,
): Obstacle {
  const findCopy = (wanted: NotifyScript) => {
    const configuration = configurations.find(({ storage }) => storage?.files.has(wanted));
    return { node: configuration?.node, files: configuration?.storage?.files.get(wanted) ?? [] };
  };
  const [own, other] = [findCopy(script), findCopy(otherScript)];
  if (own.files.length === 0 && isCallOfScript(script.argv))
    return { reason: `on ${own.node}, its file is not among the given files` };
  const reason = `on ${own.node}, kp2pcm finds none of the storage commands that it runs on ${other.node}`;
  if (script.argv.join(' ') !== otherScript.argv.join(' ')) return { reason };
  const otherLines = other.files.flatMap(listLinesOfCode);
  const difference = own.files
    .flatMap(listLinesOfCode)
    .find(({ code }, index) => code !== otherLines[index]?.code);
  if (!difference) return { reason };
  const { file, line } = difference;
  return {
    reason: `${reason}. This is the first line that differs between these nodes`,
    at: { file, line, column: 1, endLine: line, endColumn: 1 },
  };
}

/** Leaves out empty lines and comments, but not the line that names the interpreter. */
function listLinesOfCode({ name, text }: ScriptFile) {
  return text
    .split('\n')
    .map((code, index) => ({ file: name, line: index + 1, code: code.trim() }))
    .filter(({ code }) => !/^(?:$|#(?!!))/.test(code));
}

import { runWithClientProgram } from './client-program.ts';
import type { LiveCluster } from './live-cluster.ts';
import type { Period } from './request-log.ts';

/** The result of the HTTP requests that http-client.py sent to one port. */
export interface RequestCounts {
  readonly port: number;
  readonly sent: number;
  readonly failed: number;
  readonly longestGapMs: number;
  /** The sum of all gaps. */
  readonly failedMs: number;
  readonly gaps: readonly Period[];
}

/**
 * Writes an nginx configuration that listens on the given port to every node. Returns the shell commands that start and
 * stop this nginx without systemd.
 */
export async function installWebServer(
  cluster: LiveCluster,
  port: number,
): Promise<{ readonly start: string; readonly stop: string }> {
  const file = `/etc/nginx/port-${port}.conf`;
  const server = `server { listen ${port}; return 200; }`;
  const text = `pid /run/port-${port}.pid;\nevents {}\nhttp { access_log off; ${server} }\n`;
  await Promise.all(cluster.nodes.map((node) => cluster.writeFile(node, file, text)));
  return { start: `/usr/sbin/nginx -c ${file}`, stop: `/usr/sbin/nginx -c ${file} -s quit` };
}

/**
 * Runs an action while the client sends HTTP requests to the given ports, each on a new connection. Returns the numbers
 * of sent and failed requests for each port.
 */
export function countHttpRequestsDuring(
  cluster: LiveCluster,
  address: string,
  ports: readonly number[],
  run: () => Promise<unknown>,
): Promise<readonly RequestCounts[]> {
  return runWithClientProgram(cluster, ['http-client.py', address, ...ports.map(String)], run);
}

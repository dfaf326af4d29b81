import { runWithClient } from './client-program.ts';
import type { LiveCluster } from './live-cluster.ts';

/** The result of the HTTP requests to one port; see http-client.py. */
export interface Requests {
  readonly port: number;
  readonly sent: number;
  readonly failed: number;
  readonly longestGapMs: number;
}

/** Writes the configuration of an nginx on this port to all nodes. Returns commands that start and stop it as a daemon. */
export async function installWebServer(
  cluster: LiveCluster,
  port: number,
): Promise<{ readonly start: string; readonly stop: string }> {
  const file = `/etc/nginx/port-${port}.conf`;
  const server = `server { listen ${port}; return 200; }`;
  const text = `pid /run/port-${port}.pid;\nevents {}\nhttp { access_log off; ${server} }\n`;
  await Promise.all(cluster.nodes.map((node) => cluster.write(node, file, text)));
  return { start: `/usr/sbin/nginx -c ${file}`, stop: `/usr/sbin/nginx -c ${file} -s quit` };
}

/** Runs something while the client sends HTTP requests to these ports, each on a new connection. */
export function countRequests(
  cluster: LiveCluster,
  address: string,
  ports: readonly number[],
  run: () => Promise<unknown>,
): Promise<readonly Requests[]> {
  return runWithClient(cluster, ['http-client.py', address, ...ports.map(String)], run);
}

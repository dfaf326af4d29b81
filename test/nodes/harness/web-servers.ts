import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { harnessFile } from './keeper-process.ts';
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
export async function countRequests(
  cluster: LiveCluster,
  address: string,
  ports: readonly number[],
  run: () => Promise<unknown>,
): Promise<readonly Requests[]> {
  const [program = '', ...words] = cluster.enter('client', 'python3', harnessFile('http-client.py'));
  const child = spawn(program, [...words, address, ...ports.map(String)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const ended = once(child, 'close');
  await Promise.race([once(child.stdout, 'data'), ended]);
  try {
    await run();
  } finally {
    child.stdin.end();
  }
  await ended;
  return JSON.parse(output.split('\n')[1] ?? '') as Requests[];
}

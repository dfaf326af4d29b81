import type { LiveCluster } from '../../../src/cli/nodes/live-cluster.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import type { TranslateOptions } from '../../../src/translation.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import type { RowReporter } from './event-row.ts';
import { buildOneInstanceSetup } from './setups.ts';
import { haproxySetupScript } from './shapes.ts';
import { printLine } from './watch.ts';

const address = '192.0.2.50';
const setup: Setup = {
  lines: [
    'vrrp_script chk_haproxy {',
    '    script "/usr/bin/killall -0 haproxy"',
    '    interval 2',
    '    user root',
    '}',
  ],
  instances: buildOneInstanceSetup(`${address}/24`).instances.map((instance) => ({
    ...instance,
    lines: ['track_script {', '    chk_haproxy', '}'],
  })),
};

/**
 * A Python program that sends an HTTP request on a new connection every 10 ms, for the given number of seconds. It
 * prints the numbers of sent and failed requests.
 */
const httpClientProgram = `
import asyncio, sys
async def ask():
    try:
        reader, writer = await asyncio.wait_for(asyncio.open_connection("${address}", 80), 1)
        writer.write(b"GET / HTTP/1.0\\r\\n\\r\\n")
        answer = await asyncio.wait_for(reader.read(), 1)
        writer.close()
        return b" 200 " in answer
    except (OSError, asyncio.TimeoutError):
        return False
async def main():
    tasks = []
    for _ in range(int(sys.argv[1]) * 100):
        tasks.append(asyncio.ensure_future(ask()))
        await asyncio.sleep(0.01)
    results = await asyncio.gather(*tasks)
    print(len(results), results.count(False))
asyncio.run(main())`;

/**
 * Counts the failed HTTP requests while a VIP moves `rounds` times between two haproxy nodes. It measures with
 * Keepalived, and after migrations with and without `--manage-services`.
 */
export async function measureHttpLossDuringMoves(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: { readonly rounds: number },
): Promise<void> {
  const countFailedRequests = async (name: string, leave: string, comeBack: string) => {
    let [sent, failed] = [0, 0];
    for (let move = 0; move < rounds; move += 1) {
      await waitForVipOnNode(cluster, address, move % 2 === 0 ? 'lb1' : 'lb2');
      await new Promise((resolve) => setTimeout(resolve, 2000));
      const clientOutput = runCommandOrThrow(
        cluster.buildMachineCommand('client', 'python3', '-c', httpClientProgram, '5'),
      );
      await new Promise((resolve) => setTimeout(resolve, 1000));
      await cluster.run('lb1', move % 2 === 0 ? leave : comeBack);
      const [requestCount = 0, lost = 0] = (await clientOutput).trim().split(' ').map(Number);
      printLine(`${name}: ${requestCount} requests, ${lost} failed`);
      sent += requestCount;
      failed += lost;
    }
    const event = `${rounds} moves; requests by HTTP every 10 ms, a new connection each`;
    report({
      system: 'Debian 12',
      cluster: `a pair with haproxy, ${name}`,
      event,
      sent,
      lost: failed,
      gapsMs: [],
      twoOwnersMs: 0,
    });
  };
  await cluster.runOnAll(haproxySetupScript);
  await startKeepalived(cluster, setup);
  await countFailedRequests('Keepalived', 'systemctl stop keepalived', 'systemctl start keepalived');
  const variants: readonly (readonly [string, TranslateOptions])[] = [
    ['migrated', {}],
    ['migrated with --manage-services', { manageServices: true }],
  ];
  for (const [name, options] of variants) {
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, options));
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    await countFailedRequests(name, 'crm_standby --node lb1 --update on', 'crm_standby --node lb1 --delete');
  }
}

// Manages a test cluster for manual work. The commands are `npm run tool -- cluster:up [NODES]`, `npm run tool -- cluster:exec MACHINE
// [COMMAND…]` and `npm run tool -- cluster:down`.
// The subcommand `image` builds the root file system that all nodes share. Otherwise the first boot builds it.
import { spawnSync } from 'node:child_process';
import { LiveCluster } from './live-cluster.ts';
import { describeMissingRequirement } from './require-cluster.ts';
import { ensureTestImage } from './test-image.ts';

const clusterName = process.env['KP2PCM_CLUSTER'] ?? 'hand';

async function bootCluster(count = '3'): Promise<number> {
  if (!/^[1-9]$/.test(count)) return printUsage();
  const nodes = Array.from({ length: Number(count) }, (_, index) => `lb${index + 1}`);
  process.stdout.write(
    `Booting ${nodes.join(', ')}; the first time the image is made, which takes some minutes.\n`,
  );
  await (await LiveCluster.boot(clusterName, nodes)).keepRunning();
  process.stdout.write(
    `Node N is 192.0.2.N and 2001:db8:77::N on eth0, hacluster's password is «password».\nnpm run tool -- cluster:exec lb1 is a shell in lb1; client and monitor are machines too. npm run tool -- cluster:down ends it all.\n`,
  );
  return 0;
}

function runOnMachine(machine: string, command: readonly string[]): number {
  const cluster = LiveCluster.find(clusterName);
  if (!cluster) {
    process.stderr.write('No cluster is up: npm run tool -- cluster:up\n');
    return 1;
  }
  const [program = '', ...rest] = cluster.buildMachineCommand(
    machine,
    ...(command.length > 0 ? command : ['bash', '-l']),
  );
  return spawnSync(program, rest, { stdio: 'inherit' }).status ?? 1;
}

async function shutDownCluster(): Promise<number> {
  await LiveCluster.find(clusterName)?.destroy();
  return 0;
}

function printUsage(): number {
  process.stderr.write(
    'usage: npm run tool -- cluster:up [2|3], cluster:exec MACHINE [COMMAND…], cluster:down\n',
  );
  return 2;
}

async function main([subcommand, ...words]: readonly string[]): Promise<number> {
  const reason = describeMissingRequirement();
  if (reason !== undefined) {
    process.stderr.write(`A test cluster cannot run here: ${reason}\n`);
    return 1;
  }
  const [first, ...rest] = words;
  if (subcommand === 'up') return bootCluster(first);
  if (subcommand === 'exec' && first !== undefined) return runOnMachine(first, rest);
  if (subcommand === 'down') return shutDownCluster();
  if (subcommand === 'image') return ensureTestImage().then(() => 0);
  return printUsage();
}

process.exitCode = await main(process.argv.slice(2));

import { spawn } from 'node:child_process';
import { runCommand } from '../../../src/cli/nodes/run-command.ts';
import { readCompanion } from '../../../src/companion/companion.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { getTestProgramPath } from '../harness/test-programs.ts';
import { EventLog, type EventRow, type RowReporter } from './event-row.ts';
import { printLine } from './watch.ts';

const address = '192.0.2.50';
const buildNotifyCommand = (verb: string) => `"/usr/bin/systemctl ${verb} nfs-ganesha.service"`;

/** A Keepalived configuration whose notify commands run nfs-ganesha only on the node that holds the VIP. */
const setup: Setup = {
  lines: ['global_defs {', '    script_user root', '}'],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        `notify_master ${buildNotifyCommand('start')}`,
        `notify_backup ${buildNotifyCommand('stop')}`,
        `notify_fault ${buildNotifyCommand('stop')}`,
      ],
    },
  ],
};

const companionText = `
fencing: none
services:
  files:
    follows: VI_1
    ganesha:
      filesystem: { device: /dev/shared, directory: /srv/nfs, type: ext4 }
`;

/**
 * The contents of ganesha.conf. Version 6 of nfs-ganesha needs allow_set_io_flusher_fail to start on a test node,
 * because it may not set PR_SET_IO_FLUSHER there.
 */
const ganeshaConf = `
NFS_CORE_PARAM {
  allow_set_io_flusher_fail = true; Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false;
}
NFSv4 { Lease_Lifetime = 10; Minor_Versions = 0, 1, 2; }
EXPORT {
  Export_Id = 1; Path = /srv/nfs/data; Pseudo = /data; Access_Type = RW; Squash = no_root_squash; SecType = sys;
  Protocols = 4; Transports = TCP; FSAL { Name = VFS; }
}
`;

const mountUnit = `[Mount]
What=/dev/shared
Where=/srv/nfs
Type=ext4
`;
const mountDependency = '[Unit]\nRequires=srv-nfs.mount\nAfter=srv-nfs.mount\n';

/**
 * Checks that an NFS client loses no file and no lock. The client keeps writing files during a migration, a planned
 * move, a node failure and a rollback. Afterwards it reads every file back.
 *
 * @param perSecond the maximum number of files written per second. The limit leaves CPU time for the nodes.
 */
export async function measureNfsFailover(
  cluster: LiveCluster,
  perSecond: number,
  report?: RowReporter,
): Promise<readonly EventRow[]> {
  const disk = await cluster.addDisk('data');
  for (const node of cluster.nodes) {
    await cluster.writeFile(node, '/etc/tmpfiles.d/disk.conf', `b /dev/shared 600 root root - ${disk}\n`);
    await cluster.writeFile(node, '/etc/ganesha/ganesha.conf', ganeshaConf);
    await cluster.writeFile(node, '/etc/systemd/system/srv-nfs.mount', mountUnit);
    await cluster.writeFile(node, '/etc/systemd/system/nfs-ganesha.service.d/disk.conf', mountDependency);
    // Mask rpcbind and the NFS lock service, because NFSv4 does not need them.
    await cluster.run(
      node,
      'systemctl mask rpcbind.service rpcbind.socket nfs-ganesha-lock.service 2>/dev/null; systemctl daemon-reload; systemd-tmpfiles --create disk.conf',
    );
  }
  // Start Keepalived on lb1 first. If lb2 became MASTER even briefly, it would keep the shared disk mounted.
  await startKeepalived(cluster, setup, ['lb1']);
  await startKeepalived(cluster, setup);
  const { value } = readCompanion(companionText, 'kp2pcm.yaml');
  if (!value) throw new Error('kp2pcm.yaml is not read.');
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { companion: value }));
  const client = startNfsWriter(cluster, perSecond);
  const startMs = Date.now();
  const events: { readonly name: string; readonly from: number; readonly to: number }[] = [];
  const runAndTimeEvent = async (name: string, run: () => Promise<unknown>) => {
    const from = (Date.now() - startMs) / 1000;
    await run();
    // Wait for the NFS grace period, in which a restarted server only lets its clients reclaim their locks.
    await new Promise((resolve) => setTimeout(resolve, 12_000));
    events.push({ name, from, to: (Date.now() - startMs) / 1000 });
    printLine(name);
  };
  await runAndTimeEvent('migrate.sh', () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
  // Restart the NFS server, as MIGRATION.md instructs. After that, it keeps its recovery state on the shared disk.
  await runAndTimeEvent('a restart', () => cluster.run('lb1', 'pcs resource restart files'));
  await runAndTimeEvent('a planned move', async () => {
    await cluster.run('lb1', 'pcs node standby lb1');
    await waitForVipOnNode(cluster, address, 'lb2');
  });
  await runAndTimeEvent('back', async () => {
    await cluster.run('lb1', 'pcs node unstandby lb1');
    await waitForVipOnNode(cluster, address, 'lb1');
  });
  await runAndTimeEvent('the node dies', async () => {
    await cluster.powerOff('lb1');
    await waitForVipOnNode(cluster, address, 'lb2');
  });
  await runAndTimeEvent('the node returns', async () => {
    await cluster.powerOn('lb1');
    await waitForVipOnNode(cluster, address, 'lb1');
  });
  await runAndTimeEvent('rollback.sh', () =>
    runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
  );
  const writerResult = await client.stop();
  printLine(JSON.stringify(writerResult));
  const verification = await runCommand(client.words('verify', writerResult.files));
  const {
    missing = writerResult.files,
    wrong = 0,
    journal = false,
  } = JSON.parse(verification.stdout || '{}');
  const pauses = events.map(({ name, from, to }) => {
    const eventPauses = writerResult.pauses
      .filter(([at, seconds]) => at + seconds / 2 > from && at + seconds / 2 < to)
      .map(([, seconds]) => seconds);
    return `${name} ${eventPauses.length === 0 ? 'below 0.5' : Math.max(...eventPauses).toFixed(1)} s`;
  });
  const log = new EventLog(cluster, 'a pair with nfs-ganesha, whose client writes files', report);
  // Count the journal file, which the client keeps open and locked, as one more file. It counts as lost if a line is
  // missing or the lock was lost.
  const keptLock = journal && writerResult.notReclaimed === 0;
  await log.addPingResults(`longest pauses: ${pauses.join(', ')}`, {
    sent: writerResult.files + 1,
    lost: missing + wrong + (keptLock ? 0 : 1),
    longestGapMs: writerResult.longestPauseMs,
    twoOwnersMs: 0,
  });
  return log.rows;
}

interface WriterResult {
  readonly files: number;
  readonly longestPauseMs: number;
  /** Each pause in writing of more than 0.5 s, as [seconds since the client started, duration in seconds]. */
  readonly pauses: readonly (readonly [at: number, seconds: number])[];
  readonly notReclaimed: number;
}

function startNfsWriter(cluster: LiveCluster, perSecond: number) {
  const buildClientCommand = (verb: string, files: number) =>
    cluster.buildMachineCommand(
      'client',
      'python3',
      getTestProgramPath('nfs_files.py'),
      verb,
      address,
      '/data',
      `${files}`,
      ...(verb === 'write' ? [`${perSecond}`] : []),
    );
  const [program = '', ...rest] = buildClientCommand('write', 1000);
  const child = spawn(program, rest, { stdio: ['pipe', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  return {
    words: buildClientCommand,
    async stop(): Promise<WriterResult> {
      const ended = new Promise((resolve) => child.once('close', resolve));
      child.stdin.end();
      await ended;
      return JSON.parse(output);
    },
  };
}

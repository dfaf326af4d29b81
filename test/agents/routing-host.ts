import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentName } from '../../templates/agents/index.ts';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import { getAgentPath } from './agent-sandbox.ts';

/**
 * A simulated host in its own network namespace. It has eth0 with 192.0.2.1 and 2001:db8::1, and eth1 with 203.0.113.1.
 * The kernel adds no addresses to these interfaces automatically.
 */
export class RoutingHost {
  readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-routing-'));
  private readonly namespaceProcess: ChildProcess;
  private daemon?: ChildProcess;

  private constructor(namespaceProcess: ChildProcess) {
    this.namespaceProcess = namespaceProcess;
  }

  static async open(): Promise<RoutingHost> {
    const host = new RoutingHost(await createNetworkNamespace());
    // Turn off automatic IPv6 link-local addresses (addrgenmode none), because they would appear at an unpredictable
    // time during a test.
    const links = ['eth0', 'eth1'].flatMap((name, number) => [
      `link add ${name} type veth peer name far${number}`,
      `link set ${name} addrgenmode none`,
      `link set far${number} addrgenmode none`,
      `link set far${number} up`,
      `link set ${name} up`,
    ]);
    host.runIpCommands(['link set lo up', ...links, 'address add 192.0.2.1/24 dev eth0']);
    host.runIpCommands(['address add 203.0.113.1/24 dev eth1', 'address add 2001:db8::1/64 dev eth0 nodad']);
    return host;
  }

  runIpCommands(commands: readonly string[]): void {
    runIpInNamespaceSync(this.namespaceProcess, commands);
  }

  /** Runs a program in the host's network namespace, and returns its exit status and output. */
  run(argv: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    const { status, stdout, stderr } = spawnSync(
      'nsenter',
      ['-t', `${this.namespaceProcess.pid}`, '-n', ...argv],
      {
        encoding: 'utf8',
        // SHLVL keeps `bash -c` from reading the user's ~/.bashrc.
        env: { PATH: process.env['PATH'], SHLVL: '1', HA_RSCTMP: join(this.folder, 'state'), ...environment },
      },
    );
    return { status, output: stdout, log: stderr };
  }

  /**
   * Runs one action of a kp2pcm resource agent on this host, with the environment variables that Pacemaker would set.
   */
  runAgent(
    agent: AgentName,
    action: string,
    instance: string,
    parameters: Readonly<Record<string, string>>,
    variables: Readonly<Record<string, string>> = {},
  ) {
    const parameterVariables = Object.entries(parameters).map(([key, value]) => [`OCF_RESKEY_${key}`, value]);
    const environment = {
      OCF_RESOURCE_INSTANCE: instance,
      ...Object.fromEntries(parameterVariables),
      ...variables,
    };
    return this.run(['/bin/sh', getAgentPath(agent), action], environment);
  }

  /**
   * Returns the routes of all routing tables and all policy rules, as sorted lines. Entries that the kernel created
   * itself (`proto kernel`) are left out.
   */
  listRoutesAndRules(): string[] {
    const shown = ['-4', '-6'].flatMap((family) => [
      this.run(['ip', '-d', family, '-o', 'route', 'show', 'table', 'all']).output,
      this.run(['ip', '-d', family, '-o', 'rule', 'show']).output,
    ]);
    return shown
      .flatMap((text) => text.trimEnd().split('\n'))
      .map((line) => line.replace(/expires \d+sec/, 'expires').trimEnd())
      .filter((line) => !line.includes(' proto kernel '))
      .sort();
  }

  /**
   * Starts Keepalived on this host and waits until its log contains `expectedLogText`. By default, it waits until
   * Keepalived is MASTER.
   */
  async startKeepalived(configuration: string, expectedLogText = 'Entering MASTER STATE'): Promise<void> {
    const file = (name: string) => join(this.folder, name);
    writeFileSync(file('keepalived.conf'), configuration);
    // Remove the PID files of an earlier Keepalived that was killed. If that process is still a zombie, the new
    // Keepalived would think that it is running and exit.
    for (const name of ['pid', 'vrrp']) rmSync(file(name), { force: true });
    const log = openSync(file('log'), 'w');
    const words = [
      '-n',
      '-l',
      '-D',
      '-P',
      '-f',
      file('keepalived.conf'),
      '-p',
      file('pid'),
      '-r',
      file('vrrp'),
    ];
    this.daemon = spawn('nsenter', ['-t', `${this.namespaceProcess.pid}`, '-n', 'keepalived', ...words], {
      stdio: ['ignore', log, log],
    });
    await this.waitForLogMessage(expectedLogText);
    // Also wait until Keepalived logs that it announces the VIPs. It does that only after it has added the addresses,
    // routes and rules.
    if (expectedLogText.includes('MASTER'))
      await this.waitForLogMessage('Sending/queueing ', expectedLogText);
  }

  async stopKeepalived(): Promise<void> {
    const { daemon } = this;
    delete this.daemon;
    if (!daemon || daemon.exitCode !== null) return;
    const ended = new Promise((resolve) => daemon.once('exit', resolve));
    daemon.kill('SIGTERM');
    await ended;
  }

  /**
   * Kills Keepalived so that it cannot remove its VIPs, as migrate.sh does when Pacemaker adopts them. All Keepalived
   * processes get SIGSTOP first and then SIGKILL.
   */
  async killKeepalived(): Promise<void> {
    const { daemon } = this;
    delete this.daemon;
    if (!daemon) throw new Error('no daemon runs');
    const children = readFileSync(`/proc/${daemon.pid}/task/${daemon.pid}/children`, 'utf8').trim();
    const listProcessesInNamespace = [daemon.pid ?? 0, ...children.split(' ').map(Number)];
    const ended = new Promise((resolve) => daemon.once('exit', resolve));
    for (const signal of ['SIGSTOP', 'SIGKILL'] as const)
      for (const pid of listProcessesInNamespace) process.kill(pid, signal);
    await ended;
  }

  /**
   * Waits until Keepalived's log contains `text`. If `after` is given, only the part of the log from that string
   * onwards is searched.
   */
  async waitForLogMessage(text: string, after = ''): Promise<void> {
    const path = join(this.folder, 'log');
    for (let tries = 0; tries < 1000; tries++) {
      const log = existsSync(path) ? readFileSync(path, 'utf8') : '';
      if (log.slice(log.indexOf(after)).includes(text)) return;
      await sleep(20);
    }
    throw new Error(`keepalived does not say ${text}:\n${readFileSync(path, 'utf8')}`);
  }

  /**
   * Returns the PIDs of all processes in the host's network namespace, except the process that keeps the namespace
   * alive.
   */
  private listProcessesInNamespace(): number[] {
    const getNetworkNamespace = (pid: string | number) => {
      try {
        return readlinkSync(`/proc/${pid}/ns/net`);
      } catch {
        return '';
      }
    };
    const hostNamespace = getNetworkNamespace(this.namespaceProcess.pid ?? 0);
    const others = readdirSync('/proc').filter(
      (name) => /^\d+$/.test(name) && Number(name) !== this.namespaceProcess.pid,
    );
    return hostNamespace === ''
      ? []
      : others.filter((pid) => getNetworkNamespace(pid) === hostNamespace).map(Number);
  }

  async close(): Promise<void> {
    // Kill Keepalived, because a clean stop is slow. Its addresses and routes disappear with the network namespace
    // anyway.
    if (this.daemon?.exitCode === null) await this.killKeepalived();
    // Kill the background processes of the agents, because they could write to the temporary directory while it is
    // deleted.
    for (
      let remainingPids = this.listProcessesInNamespace();
      remainingPids.length > 0;
      remainingPids = this.listProcessesInNamespace()
    )
      // Ignore errors from kill, because some of the processes may have exited in the meantime.
      spawnSync('kill', ['-KILL', ...remainingPids.map(String)]);
    closeNamespace(this.namespaceProcess);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

// One of the two pairs of a run. The witness keeps Keepalived, and the other pair is migrated.

import { readFileSync } from 'node:fs';
import { type CommandResult, runCommand } from '../../../src/cli/nodes/run-command.ts';
import { askForUnits } from '../../../src/collect/named-units.ts';
import { waitForExit } from '../data/data-nodes.ts';
import { nodeOutputDirectory } from '../harness/bundle.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { answeredPlainMigration } from '../harness/plain-scripts.ts';
import { startRequestLog } from '../harness/request-log.ts';
import { startQuorumDevice } from '../services/service-pair.ts';
import { type Form, hasQuorumDevice, listKeepalivedFiles, listNodes, roleFile, web } from './forms.ts';
import type { PairState } from './judge.ts';
import { addSecondNetwork } from './second-network.ts';

/** A shutdown that takes this long has failed the gate, and ends with a power cut. */
const longestShutdownMs = 60_000;

const functionsOfCollect = readFileSync(
  new URL('../../../src/collect/node-functions.sh', import.meta.url),
  'utf8',
);

const writeHaproxyConfiguration = (node: string): string => `defaults
 mode http\n timeout connect 1s\n timeout client 60s\n timeout server 60s
frontend web\n bind *:8080\n http-request return status 200 content-type text/plain string ${node}\n`;

/** A piece of a script's output, and the time at which it has arrived. */
export interface TimedOutput {
  readonly timeMs: number;
  readonly text: string;
}

export class Pair {
  readonly cluster: LiveCluster;
  readonly form: Form;
  /** These nodes serve the VIPs. A further machine of the cluster is the quorum device. */
  readonly nodes: readonly string[];
  isMigrated = false;
  /** True while the cluster has the plain scripts of 1.0.0, which take no options. */
  isPlain = false;
  /** The longest shutdown in the current event. */
  shutdownMs = 0;
  /** The output of the last script. */
  output: TimedOutput[] = [];
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(cluster: LiveCluster, form: Form) {
    this.cluster = cluster;
    this.form = form;
    this.nodes = listNodes(form);
  }

  async startKeepalived(): Promise<void> {
    const { nodes } = this;
    if (this.cluster.nodes.length > nodes.length) await startQuorumDevice(this.cluster);
    if (this.form.hasSecondNetwork) await addSecondNetwork(this.cluster, nodes);
    await Promise.all(nodes.map((node) => this.#installServices(node)));
    // With nopreempt, lb1 must be the first.
    for (const node of nodes) {
      await this.cluster.run(node, 'systemctl enable --now keepalived');
      await waitForVipOnNode(this.cluster, web.vip, 'lb1');
    }
    await startRequestLog(this.cluster, this.form.services);
  }

  protected async installFilesOfForm(node: string): Promise<void> {
    const { cluster, form } = this;
    for (const [path, text] of Object.entries(listKeepalivedFiles(form, node)))
      await cluster.writeFile(node, path, text, path.endsWith('.sh') ? '755' : '644');
    for (const [path, text] of Object.entries(form.unitFiles ?? {}))
      await cluster.writeFile(node, `/etc/systemd/system/${path}`, text);
  }

  async #installServices(node: string): Promise<void> {
    const { cluster, form } = this;
    await this.installFilesOfForm(node);
    await cluster.writeFile(node, '/etc/haproxy/haproxy.cfg', writeHaproxyConfiguration(node));
    const names = form.units?.map(({ name }) => name) ?? [];
    await cluster.run(
      node,
      `sed -i 's/^worker_processes.*/worker_processes 1;/' /etc/nginx/nginx.conf
      hostname >/var/www/html/index.html; systemctl enable --now nginx ${names.join(' ')}`,
    );
    const found = await askForUnits(
      names.map((unit) => ({ unit })),
      async (code) => (await cluster.run(node, 'bash', `${functionsOfCollect}\n${code}`)).trim().split('\n'),
    );
    if (JSON.stringify(found) !== JSON.stringify(form.units))
      throw new Error(`collect finds other units: ${JSON.stringify(found)}`);
  }

  async runOnAll(script: string): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.cluster.run(node, script)));
  }

  /** Runs an action when those of the earlier calls have ended. */
  takeTurn(action: () => Promise<unknown>): Promise<unknown> {
    this.#lastTurn = this.#lastTurn.then(action);
    return this.#lastTurn;
  }

  async shutDown(node: string): Promise<void> {
    const beganMs = Date.now();
    await this.cluster.tryRun(node, 'systemctl poweroff --no-block');
    await Promise.race([
      waitForExit(this.cluster, `/run/cluster/nodes/${node}/pid`),
      pause(longestShutdownMs),
    ]);
    this.shutdownMs = Math.max(this.shutdownMs, Date.now() - beganMs);
    await this.cluster.powerOff(node);
  }

  /** Returns a command that succeeds on a node that runs Keepalived, or that sees all nodes online in the cluster. */
  protected writeTestOfMembership(): string {
    return this.isMigrated
      ? `timeout 5 crm_mon -1 | grep -qF 'Online: [ ${this.nodes.join(' ')} ]'`
      : 'systemctl is-active --quiet keepalived';
  }

  async readState(): Promise<PairState> {
    const { cluster, form, nodes } = this;
    const isIn = this.writeTestOfMembership();
    const script = `echo "$(sort -V ${roleFile} | tail -n 1 | cut -d ' ' -f 3)"; ${isIn} && echo in || echo out; ip -br address | xargs; ip route | xargs`;
    const [reports, answers] = await Promise.all([
      Promise.all(nodes.map(async (node) => (await cluster.tryRun(node, script)).stdout.split('\n'))),
      Promise.all(
        form.services.map(({ vip, port }) =>
          cluster.tryRun(
            'client',
            `timeout 1 bash -c 'exec 3<>/dev/tcp/${vip}/${port}; printf "GET / HTTP/1.0\\r\\n\\r\\n" >&3; tail -n 1 <&3'`,
          ),
        ),
      ),
    ]);
    return {
      roles: Object.fromEntries(nodes.map((node, index) => [node, reports[index]?.[0] ?? ''])),
      ...(form.route && {
        routers: nodes.filter((_, index) => reports[index]?.[3]?.includes(`${form.route} via`)),
      }),
      nodesOut: nodes.filter((_, index) => reports[index]?.[1] !== 'in'),
      vips: form.services.map(({ vip }, service) => ({
        vip,
        holders: nodes.filter((_, index) => reports[index]?.[2]?.includes(` ${vip}/`)),
        server: answers[service]?.stdout.trim() ?? '',
      })),
    };
  }

  /** Runs a command that starts a script, and records its output. The plain rollback.sh of 1.0.0 reads the answer yes. */
  runScript(node: string, command: string): Promise<CommandResult> {
    const output: TimedOutput[] = [];
    this.output = output;
    return runCommand(
      this.cluster.buildMachineCommand(node, 'bash', '-c', `exec 2>&1; ${command}`),
      'yes\n',
      (text) => output.push({ timeMs: Date.now(), text }),
    );
  }

  migrate(): Promise<CommandResult> {
    const { form } = this;
    const device = hasQuorumDevice(form) ? '--device-password-file password' : '';
    const command = this.isPlain
      ? answeredPlainMigration
      : `bash migrate.sh --yes --password-file password ${device} ${form.usesMainCommand ? '--peer lb2' : ''}`;
    return this.runScript('lb1', `cd ${nodeOutputDirectory}\n${command}`);
  }

  /** Rolls back from lb2. After the main command, that node gets the script that the run has left beside migrate.sh. */
  async rollBack(): Promise<CommandResult> {
    if (!this.form.usesMainCommand) return this.runStoredScript('lb2', 'rollback.sh');
    const script = await this.cluster.run('lb1', `cat ${nodeOutputDirectory}/rollback.sh`);
    await this.cluster.writeFile('lb2', '/root/archive/rollback.sh', script);
    return this.runScript('lb2', 'bash /root/archive/rollback.sh --yes');
  }

  /** Runs the copy of a script that the migration has stored on a node. */
  runStoredScript(node: string, name: 'check.sh' | 'rollback.sh'): Promise<CommandResult> {
    return this.isPlain
      ? this.runScript(node, `bash "$(ls -t /var/lib/kp2pcm/*/${name} | head -n 1)"`)
      : this.runScript(node, `bash /var/lib/kp2pcm/cluster/scripts/${name} --yes`);
  }
}

import { expect } from 'vitest';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { quoteText } from '../../../src/shell/quote-text.ts';
import { administrator, setUpCompanyNodes } from './company-nodes.ts';
import type { LiveCluster } from './live-cluster.ts';
import { clusterPassword, Workstation, type WorkstationRun } from './workstation.ts';

/** Returns the ssh alias of a node, which has nothing in common with its host name: web-1 for lb1. */
const getAlias = (node: string): string => `web-${node.slice(-1)}`;

/** A workstation beside company nodes. Its ssh runs on the machine `client`, with a key for the administrator only. */
export class CompanyWorkstation extends Workstation {
  readonly aliases = this.cluster.nodes.map(getAlias);
  readonly logins = this.aliases.map((alias) => `${administrator.name}@${alias}`);

  /** Turns booted nodes into company nodes, and returns the workstation of their administrator. */
  static async setUpWithNodes(cluster: LiveCluster): Promise<CompanyWorkstation> {
    await setUpCompanyNodes(cluster);
    const workstation = new CompanyWorkstation(cluster);
    await workstation.#installKey();
    return workstation;
  }

  async #installKey(): Promise<void> {
    await runCommandOrThrow(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', this.path('.key')]);
    const hosts = this.aliases.map((alias, index) => `Host ${alias}\n  HostName 192.0.2.${index + 1}\n`);
    const settings = [
      `IdentityFile ${this.path('.key')}`,
      `UserKnownHostsFile ${this.path('.known-hosts')}`,
      'StrictHostKeyChecking accept-new',
      'IdentityAgent none',
      'BatchMode yes',
      'ConnectTimeout 5',
      'LogLevel error',
    ];
    this.write('.ssh-config', `${settings.join('\n')}\n${hosts.join('')}`);
    for (const node of this.cluster.nodes)
      await this.cluster.writeFile(
        node,
        `/home/${administrator.name}/.ssh/authorized_keys`,
        this.read('.key.pub'),
      );
  }

  protected override buildSshCommand(): string[] {
    return this.cluster.buildMachineCommand('client', 'ssh', '-F', this.path('.ssh-config'));
  }

  /** Pastes the firewall command that preflight has printed into a shell. Returns the number of its machines. */
  async runPrintedFirewallCommands({ stderr }: WorkstationRun): Promise<number> {
    const [, command = ''] = /on your workstation:\r?\n((?:.* &&\r?\n)*.*)/.exec(stderr) ?? [];
    // The test has no terminal, so sudo reads the password from its standard input.
    const pasted = command.replaceAll('\r', '').replaceAll(' sudo "', ' sudo -S "');
    await runCommandOrThrow(['bash', '-c', `yes ${quoteText(administrator.password)} | { ${pasted}; }`]);
    return pasted.split('\n').length;
  }

  /** Expects no process, socket or key of `kp2pcm run` on the nodes, and no password in their files. */
  async expectNothingLeftBehind(): Promise<void> {
    const search = `pgrep -af 'kp2pcm-ru[n]'; find /run -name 'kp2pcm-ru[n]*' -o -name 'kp2pcm-ssh*'
      find /root/.ssh /home/*/.ssh -type f 2>/dev/null | xargs wc -l
      passwords=$(cat); { journalctl -a; grep -rsa -D skip -Ff <(echo "$passwords") /var/lib/{kp2pcm,pcsd} /var/log /run /tmp /home /root; } |
        grep -aFf <(echo "$passwords")`;
    for (const node of this.cluster.nodes) {
      const { stdout } = await this.cluster.tryRun(
        node,
        search,
        `${administrator.password}\n${clusterPassword}\n`,
      );
      expect(stdout, node).toBe(`1 /home/${administrator.name}/.ssh/authorized_keys\n`);
    }
  }
}

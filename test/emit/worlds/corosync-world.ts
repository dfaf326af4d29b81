import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan } from '../../../src/plan/plan.ts';
import { StubWorld } from './stub-world.ts';

interface CorosyncSettings {
  readonly name: string;
  /** The nodes listed in corosync.conf. The default is the nodes of the plan. */
  readonly members?: readonly string[];
  readonly token?: number;
  /** The content of Corosync's authkey file, which pcs generates for each cluster. */
  readonly key?: string;
}

/** Simulated nodes, each of which may have its own corosync.conf. */
export class StubCorosyncCluster extends StubWorld {
  private readonly names: readonly string[];

  constructor(plan: Plan) {
    super(plan);
    this.names = plan.nodes.map(({ name }) => name);
    const online = this.names.map((name) => `<node name="${name}" id="1" online="true"/>\n`);
    this.writeFile('status', `<x with_quorum="true">\n${online.join('')}</x>\n`);
    this.writeFile('authorized', '');
  }

  /**
   * Writes corosync.conf and authkey for the given simulated nodes, as pcs would. To make the files appear later, a
   * test can write them to another folder and copy them from there while the script runs.
   */
  writeCorosyncFiles(
    { name, members = this.names, token, key = name }: CorosyncSettings,
    on = members,
    folder = 'corosync',
  ) {
    const nodes = members.map((node) => `  node {\n    ring0_addr: ${node}\n    name: ${node}\n  }\n`);
    const link = '    interface {\n        linknumber: 0\n        knet_ping_interval: 200\n    }\n';
    const totem = token === undefined ? '' : `    token: ${token}\n    token_coefficient: 0\n${link}`;
    for (const node of on) {
      mkdirSync(join(this.folder, folder, node), { recursive: true });
      this.writeFile(
        `${folder}/${node}/corosync.conf`,
        `totem {\n    cluster_name: ${name}\n${totem}}\nnodelist {\n${nodes.join('')}}\n`,
      );
      this.writeFile(`${folder}/${node}/authkey`, key);
    }
  }

  /** Lists the recorded `pcs cluster` commands that change the cluster, each with the node on which it ran. */
  listPcsClusterCommands(): string[] {
    return this.listCalls('pcs')
      .filter(({ words }) => words[0] === 'cluster' && words[1] !== 'cib')
      .map(({ node, words }) => `${node}: ${words.join(' ')}`);
  }
}

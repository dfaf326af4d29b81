import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { onTestFinished } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { ArtefactName } from '../../../src/emit/output-files.ts';
import { getStateDirectoryPath } from '../../../src/emit/plain/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { quoteText } from '../../../src/shell/quote-text.ts';
import { planNodes } from '../../memory-tree.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { omitPortProbe, type StubRun } from '../worlds/stub-world.ts';

const plainRules = readFileSync(new URL('plain-rules.sh', import.meta.url), 'utf8');

/** The root directory of the node on which a command runs. plain-rules.sh explains it. */
const nodeRoot = '/proc/self/fd/17';

/** The only programs of this machine that the scripts can start. Everything else is a stub or is not found. */
const realPrograms =
  `awk basename bash cat chmod cksum cp cut dd dirname echo env find grep head install ln ls mkdir mkfifo mktemp mv paste
  printf realpath rm sed seq sha256sum sort sync tac tar tee timeout touch tr uniq wc xargs`.split(/\s+/);

/** Matches the recorded calls that change a node or the cluster. `pcs -f FILE` changes only that file. */
const changingCall =
  /^\S+ (?:systemctl (?!is-|show|cat|list-)|ip (?:-[46] )?\w+ (?:add|replace|del|flush) |pcs (?!-f|status|cluster cib(?: \w+\.xml)?$)|(?:sysctl|scp|install|touch|rm|mount|umount|nft|notify) |mkdir .* \/)/;

/** Matches the files that a rollback leaves on the nodes on purpose. */
const keptFile =
  /\/var\/lib\/kp2pcm\/\w+\/(?:backup\/.*|nodes|installed-files|last-cib\.xml|\w+\.log|(?:rollback|check)\.sh)$/;

/** Makes the system paths in a plain script point into the directory of the simulated node. */
function movePathsToNode(script: string): string {
  return script
    .replaceAll(/(?<![\w/}*.!])(?=\/(?:etc|run|var|usr|opt|s?bin|sys|proc\/sys)\b)/g, nodeRoot)
    .replaceAll(' /{etc,run,', ` ${nodeRoot}/{etc,run,`)
    .replaceAll('tar -C / ', `tar -C ${nodeRoot} `);
}

/**
 * The simulated election and the vote of the quorum device take no time, so the scripts need to look only once. The order
 * to kill Keepalived may take longer on a busy machine.
 */
function adaptWaits(script: string): string {
  return script
    .replace(/^election=\d+/m, 'election=1')
    .replace('for _ in {1..30}', 'for _ in 1')
    .replace('read -r -t 3 _', 'read -r -t 15 _');
}

function findProgram(name: string): string {
  const paths = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, name));
  const path = paths.find((candidate) => existsSync(candidate));
  if (!path) throw new Error(`${name} is not installed`);
  return path;
}

/** Simulated nodes on which Keepalived runs, with the scripts that `--plain` writes for them. */
export class PlainWorld extends ReactingWorld {
  /** The directory on each node that has the backup, rollback.sh and the progress of the migration. */
  readonly stateDirectory: string;
  private readonly filesAtStart: readonly string[];
  private readonly hasQuorumDevice: boolean;

  /** @param texts maps each node name to the text of its keepalived.conf */
  constructor(plan: Plan, texts: Readonly<Record<string, string>>, scripts?: readonly ArtefactName[]) {
    super(plan);
    this.hasQuorumDevice = plan.cluster.quorumDevice !== undefined;
    this.stateDirectory = getStateDirectoryPath(plan);
    for (const name of ['bin-real', 'scratch']) mkdirSync(join(this.folder, name), { recursive: true });
    for (const name of realPrograms) symlinkSync(findProgram(name), join(this.folder, 'bin-real', name));
    for (const { name, text, executable } of emitArtefacts(plan, scripts))
      if (executable) this.writeFile(`scripts/${name}`, omitPortProbe(adaptWaits(movePathsToNode(text))));
    for (const [node, text] of Object.entries(texts)) this.installNode(node, movePathsToNode(text));
    this.writeFile('nodes/witness/run/kp2pcm.lock', '');
    this.writeFile('hosts', `${this.readFile('hosts')}192.0.2.99 witness\n`);
    this.writeFile(
      'votes',
      this.nodeNames.map((node, index) => `  ${index + 1}  1  A,V,NMW ${node}\n`).join(''),
    );
    this.writeFile('failover', 'Revised Cluster Status:\n  * vip\t(ocf:heartbeat:IPaddr2):\t Started lb2\n');
    this.writeFile('maintenance-mode', '');
    this.writeFile('stand-ins', `${this.readFile('stand-ins')}\nnode_root=${nodeRoot}\n${plainRules}`);
    this.filesAtStart = this.listFilesOfNodes();
  }

  /** Translates the configurations with `--plain`, and sets up their nodes. */
  static create(texts: Readonly<Record<string, string>>, options: TranslateOptions = {}): PlainWorld {
    return new PlainWorld(planNodes(texts, { ...options, plain: true }).plan, texts);
  }

  private installNode(node: string, configuration: string): void {
    this.writeFile(`nodes/${node}/etc/keepalived/keepalived.conf`, configuration);
    this.writeFile(`nodes/${node}/etc/os-release`, 'ID=debian\nVERSION_ID=12\n');
    // Debian's packages start this empty cluster.
    this.writeFile(`nodes/${node}/etc/corosync/corosync.conf`, 'ring0_addr: 127.0.0.1\n');
    this.writeFile(`nodes/${node}/run/kp2pcm.lock`, '');
    for (const setting of [
      'all/arp_ignore',
      'eth0/arp_ignore',
      'eth0/promote_secondaries',
      'lo/promote_secondaries',
    ])
      this.writeFile(`nodes/${node}/proc/sys/net/ipv4/conf/${setting}`, '0\n');
    for (const agent of ['IPaddr2', 'ethmonitor', 'Delay']) {
      const path = `nodes/${node}/usr/lib/ocf/resource.d/heartbeat/${agent}`;
      this.writeFile(path, '#!/bin/sh\nexit 7\n');
      chmodSync(join(this.folder, path), 0o755);
    }
  }

  /** Runs a script on a node, and answers its questions with the lines of `typed`. */
  run(
    script: string,
    { node = this.nodeNames[0] ?? '', typed = 'yes', words = [] as string[] } = {},
  ): StubRun {
    this.writeFile('calls', '');
    const password = script === 'migrate.sh' ? 'secret\n'.repeat(this.hasQuorumDevice ? 2 : 1) : '';
    const { status, output } = this.runScript(script, words, { STUB_NODE: node, TYPED: password + typed });
    return { status, output: this.restorePaths(output) };
  }

  /** Runs a script as `run` does, and throws an error with its output if it fails. */
  runToEnd(...words: Parameters<PlainWorld['run']>): this {
    const { status, output } = this.run(...words);
    if (status !== 0) throw new Error(`${words[0]} exited with ${status}:\n${output}`);
    return this;
  }

  /**
   * Injects a fault: runs shell code just before a call, which is written as `listChanges` prints it. By default, the
   * call fails. `turn: 2` means the second time that the script makes this call.
   */
  injectFault(call: string, { code = 'stub_status=1', turn = 1 } = {}): void {
    this.writeFile(
      'fault-before',
      `call="$STUB_NODE: $name $*" && call=\${call//"$node_root"/} && call=\${call//"$STUB_WORLD/nodes/$STUB_NODE"/}
if [[ \${call//"$STUB_WORLD/"/} == ${quoteText(call)} ]]; then
  echo >>"$STUB_WORLD/turns"
  mapfile -t turns <"$STUB_WORLD/turns"
  if ((\${#turns[@]} == ${turn})); then ${code}; fi
fi
`,
    );
  }

  /** Lists all calls of the last run, with the paths as they would be on a real node. */
  listCallsOfLastRun(): string[] {
    return this.listCalls().map(({ node, program, words }) =>
      this.restorePaths(`${node}: ${program} ${words.join(' ')}`),
    );
  }

  /** Lists the calls of the last run that change a node or the cluster. Equal calls in a row are sorted by node. */
  listChanges(): string[] {
    const calls = this.listCallsOfLastRun().filter((call) => changingCall.test(call));
    const rows: string[][] = [];
    for (const call of calls) {
      const row = rows.at(-1);
      if (row?.[0]?.endsWith(call.slice(call.indexOf(':')))) row.push(call);
      else rows.push([call]);
    }
    return rows.flatMap((row) => row.sort());
  }

  /** Describes which daemon is in charge, and what has gone wrong with the VIPs since the nodes were set up. */
  describeState() {
    const listLines = (name: string): string[] => this.readFile(name)?.match(/.+/g) ?? [];
    return {
      running: this.listSystemdUnits('on'),
      enabled: this.listSystemdUnits('boot'),
      frozen: this.nodeNames.filter((node) => this.readFile(`on/${node}-asleep`)),
      vips: listLines('addresses').sort(),
      incidents: [...listLines('lost').slice(0, 1), ...listLines('doubles')],
    };
  }

  /** Lists the files that the scripts have added to the nodes, except those that are meant to outlast a rollback. */
  listLeftoverFiles(): string[] {
    return this.listFilesOfNodes().filter(
      (path) => !this.filesAtStart.includes(path) && !keptFile.test(path),
    );
  }

  private listFilesOfNodes(): string[] {
    const nodes = join(this.folder, 'nodes');
    return readdirSync(nodes, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(nodes, join(parentPath, name)));
  }

  private restorePaths(text: string): string {
    return text.replaceAll(nodeRoot, '').replaceAll(`${this.folder}/`, '');
  }
}

/** The result of `describeState` if one daemon runs on all nodes, and no VIP has ever been down or on two nodes. */
export function describeHealthyState(
  daemon: 'keepalived' | 'pacemaker',
  { nodes = ['lb1', 'lb2'], vips = ['lb1 192.0.2.1 eth0 24'] } = {},
): ReturnType<PlainWorld['describeState']> {
  const units = nodes.map((node) => `${node}-${daemon}`);
  return { running: units, enabled: units, frozen: [], vips, incidents: [] };
}

/** Returns a copy of the nodes, which is removed when the current test ends. */
export function copyForTest(world: PlainWorld): PlainWorld {
  const copy = world.copy();
  onTestFinished(() => copy.remove());
  return copy;
}

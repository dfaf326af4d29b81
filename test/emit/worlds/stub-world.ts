import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { allowEdits, replaceMain } from '../../script-loader.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';

const stubFunctions = readFileSync(new URL('stand-ins.sh', import.meta.url), 'utf8');

/**
 * An executable file that forwards to the stub function of the same name. Callers other than bash cannot see shell
 * functions, and would otherwise run the real program of this machine.
 */
const stubExecutable = `#!/bin/bash
stand_in "\${0##*/}" "$@"
`;

/**
 * The stub for pcs. It is written in Python, because the scripts load pcs as a Python program once for many commands.
 * The stub handles `pcs -f FILE` without starting bash, unless the test has a hook. If the file `planned-cib` exists,
 * the stub copies it to FILE and ignores the hook.
 */
const pcsStub = `#! /usr/bin/python3 -IS
import os, sys
world, words = os.environ["STUB_WORLD"], sys.argv[1:]
if words == ["--version"]:
    print("0.11.5")
    sys.exit()
planned = world + "/planned-cib"
if words[0] == "-f" and (os.path.exists(planned) or not os.path.exists(world + "/hook")):
    if os.path.exists(planned):
        with open(planned) as text, open(words[1], "w") as file:
            file.write(text.read())
    with open(world + "/calls", "ab") as calls:
        calls.write(os.fsencode("\\0".join([os.environ["STUB_NODE"], "pcs"] + words + ["\\x1e", ""])))
    sys.exit()
os.execvp("bash", ["bash", "-c", "pcs \\"$@\\"", "pcs"] + words)
`;

const stubbedPrograms = [
  ...['ssh', 'uname', 'getent', 'ip', 'systemctl', 'mountpoint', 'pgrep', 'flock', 'setpriv', 'arping', 'bc'],
  ...[
    'pcs',
    'crm_resource',
    'crm_mon',
    'crm_simulate',
    'crm_attribute',
    'crm_verify',
    'cibadmin',
    'crm_diff',
  ],
  ...['ping', 'attrd_updater', 'corosync', 'corosync-cmapctl', 'keepalived', 'apt-get', 'firewall-cmd'],
  ...['nft', 'ipset', 'iptables-save', 'ip6tables-save', 'iptables-legacy-save', 'ip6tables-legacy-save'],
];

export interface StubRun {
  readonly status: number | null;
  readonly output: string;
}

/**
 * The simulated nodes have no network, so they offer no port to the probe. They have no jobs or processes of their own
 * either. ports.real.test.ts and controls.real.test.ts test these functions.
 */
function omitPortProbe(script: string): string {
  return allowEdits(script).replace(
    /^(?:node_listen_on_ports|node_report_closed_ports|node_find_keepalived_controls)\(\) \{.*$/gm,
    '$&\n  return 0',
  );
}

/**
 * Rewrites a generated script so that it can run in a test. System paths such as /etc/corosync point into the test's
 * directory, the current user counts as root, and no ssh connection is made.
 */
function adaptScriptToStubs(script: string): string {
  return (
    omitPortProbe(script)
      .replaceAll(/\(\(EUID (.)= 0\)\)/g, '((${STUB_USER:-0} $1= 0))')
      .replaceAll('/etc/corosync/', '$STUB_WORLD/corosync/$STUB_NODE/')
      .replace('/etc/hosts /etc/cloud/', '$STUB_WORLD/etc/$STUB_NODE/hosts /etc/cloud/')
      .replace(/^node_(?:(?:un)?pin_quorum_device|check_own_address_service)\(\) \{[\s\S]*?^\}$/gm, (text) =>
        text.replaceAll(/ (?=\/(?:etc|run)\/)|>(?=\/etc\/)/g, '$&$STUB_WORLD/files/$STUB_NODE'),
      )
      .replace(
        /^(node_remove_own_address_files\(\) \{).*$/m,
        '$1\n  set -- "${@/#/$STUB_WORLD/files/$STUB_NODE}"',
      )
      .replace(/^(?:node_\w*|preview_)static\w*\(\) \{[\s\S]*?^\}$/gm, (text) =>
        text.replaceAll(/(?<=[ ="])\/(?=etc\/|usr\/)/g, '$STUB_WORLD/files/$STUB_NODE/'),
      )
      .replaceAll('/run/kp2pcm-static-network', '$STUB_WORLD/static-$STUB_NODE')
      .replaceAll('/etc/cloud/cloud', '$STUB_WORLD/etc/$STUB_NODE/cloud')
      .replaceAll('/var/lib/corosync/', '$STUB_WORLD/ring-ids/$STUB_NODE/')
      .replaceAll('/var/lib/pacemaker/cib/', '$STUB_WORLD/stored/')
      .replaceAll(/\/proc\/sys\/net\/ipv4\/conf\/[^/]+\//g, '$STUB_WORLD/')
      .replaceAll('/proc/sys/net/ipv6', '$STUB_WORLD/ipv6')
      .replace('[[ -d /etc/pve ]]', '[[ -d $STUB_WORLD/etc/$STUB_NODE/pve ]]')
      .replace(/^(node_remove_drop_in\(\) \{).*$/m, '$1\n  set -- "$STUB_WORLD/files/$STUB_NODE$$1"')
      .replaceAll('{file:-/etc/keepalived/', '{file:-$STUB_WORLD/etc/$STUB_NODE/')
      .replace(/^node_describe_vrrp_instances\(\) \{.*$/m, '$&\n  assume_planned_keepalived_conf')
      .replace('print_launcher /usr/', 'print_launcher $STUB_WORLD/files/$STUB_NODE/usr/')
      .replaceAll('/run/kp2pcm-quiet-start', '$STUB_WORLD/quiet-$STUB_NODE')
      .replace('/run/resource-agents/kp2pcm/heartbeat', '$STUB_WORLD/heartbeat')
      .replaceAll('/run/kp2pcm.undo', '$STUB_WORLD/undo-$STUB_NODE')
      .replaceAll('/run/systemd/system/', '$STUB_WORLD/run/$STUB_NODE/')
      .replaceAll(
        'cd /usr/lib/ocf/resource.d/kp2pcm',
        'cd $STUB_WORLD/files/$STUB_NODE/usr/lib/ocf/resource.d/kp2pcm',
      )
      .replaceAll(
        '      /etc/keepalived/keepalived.conf\n',
        '      $STUB_WORLD/etc/$STUB_NODE/keepalived.conf\n',
      )
      .replace(
        '"$(node_print_sbd_drop_in_path)" 2>',
        '"$STUB_WORLD/files/$STUB_NODE$(node_print_sbd_drop_in_path)" 2>',
      )
      .replaceAll('/etc/{default,sysconfig}/sbd', '$STUB_WORLD/etc/$STUB_NODE/{default,sysconfig}/sbd')
      .replaceAll('/var/lib/kp2pcm-masked-units', '$STUB_WORLD/masked-units')
      .replace('/run/sbd.pid', '$STUB_WORLD/sbd.pid')
      .replace('mktemp -p /run', 'mktemp -p "$STUB_WORLD"')
      .replace(/^node_(?:check_watchdog|print_watchdog_module)\(\) \{[\s\S]*?^\}$/gm, (text) =>
        text
          .replace('! -c $1', '! -e $STUB_WORLD/dev/$STUB_NODE/$${1##*/}')
          .replaceAll('/sys/', '$STUB_WORLD/sys/$STUB_NODE/')
          .replace('find /proc/', 'find $STUB_WORLD/proc/'),
      )
      .replaceAll('/run/resource-agents/', '$STUB_WORLD/states/')
      .replace(
        /^(exec_on_node_with_stdin\(\) \{).*$/m,
        '$1\n  if [[ $KP_SSH == stand_in* ]]; then reach "$@"; return; fi',
      )
      .replace(
        /^(query_nodes\(\) \{).*$/m,
        '$1\n  if [[ -v answers ]] && answer_again "$@"; then return 0; fi',
      )
      // Lengthen two timeouts, so that a slow test machine is not mistaken for a node that does not answer.
      .replace('patience=2\n', 'patience=10\n')
      .replace('read -r -t 3 _', 'read -r -t 15 _')
      // The stub of attrd_updater does not change the status, so the cutover would poll for the results 50 times in vain.
      .replace(/^(adopt_check_results\(\) \{(?:\n .*)*?)\{1\.\.50\}/m, '$1{1..2}')
      .replace('scratch=$(mktemp -d)', 'scratch=$STUB_WORLD/scratch; rm -rf "$scratch"; mkdir "$scratch"')
      .replace('unset -f pcs cibadmin', 'make_stand_ins')
      // The installed agents cannot answer for simulated nodes. A test that wants an agent sets OCF_ROOT.
      .replace('"$2" "${OCF_ROOT:-/usr/lib/ocf}"', '"$2" "${OCF_ROOT:-$STUB_WORLD/ocf}"')
      .replace('/#ocf//usr/lib/ocf/resource.d}', '/#ocf/$STUB_WORLD/agents}')
      .replace(/^(node_install_file\(\) \{).*$/m, '$1\n  set -- "$STUB_WORLD/files/$STUB_NODE$$1" "${@:2}"')
      // The simulated nodes share one state directory. The listed paths must also fit a copy of the nodes.
      .replace(
        /^(node_record_installed_file\(\) \{).*$/m,
        '$1\n  cd "$STUB_WORLD" && set -- "$${1#"$STUB_WORLD/"}" "$$2-$STUB_NODE"',
      )
      .replace(/^(node_list_damaged_files\(\) \{).*$/m, '$1\n  cd "$STUB_WORLD" && set -- "$$1-$STUB_NODE"')
      .replace('rm -f "$WORK_DIR/installed-files"', '$&-*')
      .replace(
        /^(node_extract_state_files\(\) \{).*$/m,
        '$1\n  set -- "$STUB_WORLD/copies/$STUB_NODE" "${@:2}"',
      )
  );
}

/** Many tests use the same plan, so its scripts are rendered and adapted only once. */
const scriptsByPlan = new WeakMap<Plan, readonly (readonly [name: string, text: string])[]>();

/**
 * Simulated nodes on which the generated scripts of one plan can run. Programs such as pcs, systemctl and ssh are
 * stubs, which record their calls and answer from files in a temporary directory.
 */
export class StubWorld {
  readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-stubs-'));
  private readonly plan: Plan;
  /** The node that the scripts run on. */
  private readonly localNode: string;

  constructor(plan: Plan) {
    this.plan = plan;
    this.localNode = plan.nodes[0]?.name ?? '';
    for (const name of ['bin', 'scripts', 'stored']) mkdirSync(join(this.folder, name));
    this.writeFile('stand-ins', stubFunctions);
    writeFileSync(join(this.folder, 'program'), stubExecutable, { mode: 0o755 });
    for (const name of stubbedPrograms) symlinkSync('../program', join(this.folder, 'bin', name));
    mkdirSync(join(this.folder, 'agents/heartbeat'), { recursive: true });
    for (const name of ['IPaddr2', 'ethmonitor', 'Delay'])
      symlinkSync('../../program', join(this.folder, 'agents/heartbeat', name));
    rmSync(join(this.folder, 'bin', 'pcs'));
    writeFileSync(join(this.folder, 'bin', 'pcs'), pcsStub, { mode: 0o755 });
    this.writeGeneratedScripts(plan);
    this.writeFile('hosts', plan.nodes.map(({ name }, index) => `192.0.2.${index + 1} ${name}\n`).join(''));
    this.setKeepalivedUnitState('active', 'enabled');
    // Give kp2pcm's watcher process a heartbeat far in the future, so that the scripts always consider it alive.
    this.writeFile('heartbeat', '1 9999999999\n');
    this.writeFile('arp_ignore', '0\n');
    this.writeFile('promote_secondaries', '1\n');
    this.writeFile('addresses', this.formatVipsOnNode(this.localNode));
  }

  protected writeGeneratedScripts(plan: Plan): void {
    const scripts =
      scriptsByPlan.get(plan) ??
      renderMigrationScripts(plan).map(({ name, text }) => [name, adaptScriptToStubs(text)] as const);
    scriptsByPlan.set(plan, scripts);
    for (const [name, text] of scripts) writeFileSync(join(this.folder, 'scripts', name), text);
    const instances = plan.instances.map(({ group: name, addresses }) =>
      renderVrrpInstance({ name, addresses: addresses.map(({ address }) => address) }),
    );
    this.writeFile('planned.conf', instances.join(''));
  }

  /** Returns the content of the stubs' file `addresses` for the case that the given node holds all VIPs of the plan. */
  formatVipsOnNode(node: string): string {
    const addresses = this.plan.instances.flatMap((instance) => instance.addresses);
    return addresses
      .map(
        ({ address, prefixLength, interfaces }) => `${node} ${address} ${interfaces[node]} ${prefixLength}\n`,
      )
      .join('');
  }

  /** Sets the ActiveState and UnitFileState that the systemctl stub reports for Keepalived on every node. */
  setKeepalivedUnitState(active: string, enabled: string): void {
    const more = 'LoadState=loaded\nRestart=no\n';
    this.writeFile('unit', `ActiveState=${active}\nUnitFileState=${enabled}\n${more}`);
  }

  /** Writes a file in the test's directory, for example one from which a stub reads its answer. */
  writeFile(name: string, text: string): void {
    mkdirSync(dirname(join(this.folder, name)), { recursive: true });
    writeFileSync(join(this.folder, name), text);
  }

  /** Removes the stubs of the named programs, so that the scripts run the real programs of this machine. */
  useRealPrograms(...names: readonly string[]): void {
    for (const name of names) rmSync(join(this.folder, 'bin', name));
  }

  /** Replaces text in a generated script. */
  editScript(script: string, from: RegExp, to: string): void {
    const path = join(this.folder, 'scripts', script);
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
  }

  runScript(script: string, words: readonly string[], environment: Record<string, string> = {}): StubRun {
    return this.runBash([join(this.folder, 'scripts', script), ...words], environment);
  }

  /**
   * Runs shell commands that can call the functions of a generated script. The script's `main` is not run, so there is
   * no log. The output therefore also has the lines that announce a command.
   */
  callScriptFunctions(script: string, commands: string): StubRun {
    const functions = replaceMain(this.readFile(`scripts/${script}`) ?? '', '');
    const planned = 'if declare -F read_plan >/dev/null; then read_plan; fi';
    this.writeFile('scripts/alone', `${functions}say() { printf '%s\\n' "$*"; }\n${planned}\n${commands}\n`);
    return this.runScript('alone', []);
  }

  /**
   * Runs a script with its output going to a closed pipe, as after a lost ssh session. The last line of the returned
   * output is the script's exit status.
   */
  runScriptWithClosedOutput(script: string, words: readonly string[]): StubRun {
    const program = 'bash "$@" 2>&1 | sleep 0; echo "${PIPESTATUS[0]}"';
    return this.runBash(['-c', program, 'bash', join(this.folder, 'scripts', script), ...words], {});
  }

  /** Runs a script on a terminal, and types one line. */
  answerScript(script: string, words: readonly string[], answer: string): StubRun {
    const command = ['bash', join(this.folder, 'scripts', script), ...words].join(' ');
    return this.runBash(['-c', 'script -qec "$1" /dev/null <<<"$2"', 'bash', command, answer], {});
  }

  private runBash(words: readonly string[], environment: Record<string, string>): StubRun {
    const result = spawnSync('bash', words, {
      encoding: 'utf8',
      // Give bash no standard input. If that is a socket, bash assumes a remote login and reads ~/.bashrc.
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: `${join(this.folder, 'bin')}:${process.env['PATH']}`,
        BASH_ENV: join(this.folder, 'stand-ins'),
        STUB_WORLD: this.folder,
        STUB_NODE: this.localNode,
        KP_WORK_DIR: join(this.folder, 'work'),
        KP_LOCK_FILE: join(this.folder, 'lock'),
        KP_SSH: 'stand_in ssh',
        HA_RSCTMP: join(this.folder, 'agent-states'),
        ...environment,
      },
    });
    return { status: result.status, output: result.stdout + result.stderr };
  }

  /**
   * Finds the `pcs -f FILE` commands in the output of a dry run, and lets bash split each of them into words. The words
   * `-f FILE` are left out.
   */
  parseDryRunPcsCommands(output: string): string[][] {
    const word = /(?:\$'(?:\\[\s\S]|[^'\\])*'|'[^']*'|\\[\s\S]|[^'\\\n])*/;
    const shown = output.match(new RegExp(`(?<=^\\+ )pcs -f ${word.source}$`, 'gm')) ?? [];
    const read = ["pcs() { printf '%s\\0' pcs \"${@:3}\" $'\\x1e'; }", ...shown].join('\n');
    return parseCallLog(spawnSync('bash', ['-c', read], { encoding: 'utf8' }).stdout);
  }

  /**
   * Lists the recorded calls of one stubbed program, or of all programs, with the node and the arguments of each call.
   */
  listCalls(
    program?: string,
  ): { readonly node: string; readonly program: string; readonly words: readonly string[] }[] {
    const path = join(this.folder, 'calls');
    if (!existsSync(path)) return [];
    const records = parseCallLog(readFileSync(path, 'utf8'));
    const all = records.map(([node = '', name = '', ...words]) => ({ node, program: name, words }));
    return program === undefined ? all : all.filter((call) => call.program === program);
  }

  /** Lists the recorded commands that change a node or the cluster, in the order in which they ran. */
  listChangingCommands(): string[] {
    const changing =
      /: (?:systemctl (?:start|stop|enable|disable|kill) |ip addr (?:add|del) |pcs (?:cluster|property|host) |cibadmin --replace |crm_attribute --type .*--update |apt-get )/;
    return this.listCalls()
      .map(({ node, program, words }) => `${node}: ${program} ${words.join(' ')}`)
      .filter((call) => changing.test(call));
  }

  readFile(name: string): string | undefined {
    const path = join(this.folder, name);
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * Splits a log of stub calls into one list of words per call. Each word ends with a NUL character. The last word of each
 * call is a record separator, because an argument may be empty.
 */
function parseCallLog(text: string): string[][] {
  return text
    .split('\0\x1e\0')
    .slice(0, -1)
    .map((record) => record.split('\0'));
}

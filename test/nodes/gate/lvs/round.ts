// One round of the gate with LVS. Keepalived gets the events first, on the same nodes, as the kernel has only one CPU.
import type { CommandResult } from '../../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, nodeOutputDirectory, requireExitStatus } from '../../harness/bundle.ts';
import { measureConnectionsDuring } from '../../harness/connections.ts';
import { waitForVipOnNode } from '../../harness/keepalived-nodes.ts';
import { LiveCluster, pause } from '../../harness/live-cluster.ts';
import { isUserModeLinux } from '../../harness/test-programs.ts';
import { printLine } from '../../prove/watch.ts';
import { followAdvice } from '../advice.ts';
import { type Form, listKeepalivedFiles, listNodes } from '../forms.ts';
import type { Pair } from '../pair.ts';
import { waitForCheckScript } from '../play-event.ts';
import { translateForm } from '../scripts.ts';
import { listLeftStateFiles, playSteps } from '../steps.ts';
import { prepareUpdate, rollBackWithArchivedScript } from '../update-steps.ts';
import { Directors } from './directors.ts';
import { type DirectorEvent, directorEvents, moveCeilingMs } from './events.ts';
import {
  changedWeights,
  direct,
  dropInWithService,
  lineThatNeedsRestart,
  listBalancerLines,
  marked,
  nat,
  natServers,
  serviceOfUnit,
} from './virtual-servers.ts';

const { first, second, added, retired, sorry } = natServers;
const addresses = [nat, direct, marked];
/** connections.py opens ten connections a second to each address. */
const connectionsPerS = 10 * addresses.length;

export const listLvsEvents = (): string[] => [
  ...Object.keys(directorEvents),
  'failed-servers',
  'empty-table',
  'deleted-server',
  'refused-reload',
  'started-keepalived',
];
export const closingLvsSteps = ['change-servers', 'rollback'];

/** MIGRATION.md lists this as a manual step for `--lvs ldirectord`. The daemons of Keepalived may still run. */
const startSyncDaemons =
  'for role in master backup; do ipvsadm --start-daemon $role --mcast-interface eth1 --syncid 51 2>/dev/null || :; done';

/** The numbers of new connections that have failed, and of open ones that have broken. */
interface Losses {
  readonly failed: number;
  readonly broken: number;
}

const noLosses: Losses = { failed: 0, broken: 0 };
/** A starting Keepalived briefly adds a real server to the kernel, even if that server is down. */
const lossesOfCutover: Losses = { failed: 1, broken: 0 };

class LvsRound {
  readonly #directors: Directors;
  readonly #lossesOfKeepalived = new Map<string, Losses>();
  #release: string | undefined;
  #form: Form;
  /** The real server behind NAT that gets new connections beside `first`. */
  #server = second;

  constructor(directors: Directors, release?: string) {
    this.#directors = directors;
    this.#release = release;
    this.#form = directors.form;
  }

  async playStep(step: string): Promise<string[]> {
    const event = directorEvents[step];
    if (event) return this.#playEvent(step, event);
    if (step === 'failed-servers') return this.#failServers();
    if (step === 'empty-table') return this.#emptyTable();
    if (step === 'deleted-server') return this.#deleteServer();
    if (step === 'refused-reload') return this.#refuseReload();
    if (step === 'started-keepalived') return this.#startKeepalived();
    if (step === 'change-servers') return this.#changeServers();
    if (step === 'regenerate') return this.#regenerate();
    if (step === 'rollback')
      return [
        ...(await this.#rollBack(() => this.#directors.rollBack())),
        ...(await listLeftStateFiles(this.#directors)),
      ];
    if (step === 'archived-rollback')
      return rollBackWithArchivedScript(this.#directors, (run) => this.#rollBack(run));
    if (step === 'ldirectord') this.#form = { ...this.#form, options: ['--lvs', 'ldirectord'] };
    else if (step !== 'migrate') throw new Error(`There is no step ${step}. An example is reboot.`);
    const faults = await this.#migrate([this.#server]);
    if (step === 'ldirectord') await this.#directors.runOnAll(startSyncDaemons);
    return faults;
  }

  /** Returns the faults of an action. `servers` are the real servers behind NAT that must answer during it. */
  async #measure(
    title: string,
    servers: readonly string[],
    allowed: Losses | undefined,
    action: () => Promise<unknown>,
  ): Promise<string[]> {
    const { cluster, isMigrated } = this.#directors;
    const results = await measureConnectionsDuring(cluster, addresses, async () => {
      await action();
      await pause(5000);
    });
    const sum = (key: 'sent' | keyof Losses): number => results.reduce((all, one) => all + one[key], 0);
    const [failed, broken] = [sum('failed'), sum('broken')];
    if (!isMigrated) this.#lossesOfKeepalived.set(title, { failed, broken });
    const answering = Object.keys(results[0]?.servers ?? {}).sort();
    const limits = allowed ? ` (limits ${allowed.failed} and ${allowed.broken})` : '';
    const text = `${title}: ${failed} of ${sum('sent')} new connections have failed, and ${broken} open ones${limits}`;
    printLine(`        ${text}`);
    return [
      ...(allowed && (failed > allowed.failed || broken > allowed.broken) ? [text] : []),
      ...(answering.join() === servers.join() ? [] : [`${title}: ${answering.join(' and ')} have answered`]),
    ];
  }

  /** Returns nothing for Keepalived itself, whose losses are only recorded. */
  #getAllowedLosses(
    title: string,
    event: Pick<DirectorEvent, 'ceilingMs' | 'endsChecker'>,
  ): Losses | undefined {
    const ofKeepalived = this.#lossesOfKeepalived.get(title);
    if (!this.#directors.isMigrated || !ofKeepalived) return undefined;
    return {
      failed: Math.max(
        ofKeepalived.failed + 0.5 * connectionsPerS,
        (event.ceilingMs * connectionsPerS) / 1000,
      ),
      broken: event.endsChecker ? Infinity : ofKeepalived.broken,
    };
  }

  async #playEvent(name: string, event: DirectorEvent): Promise<string[]> {
    const directors = this.#directors;
    const { cluster, isMigrated } = directors;
    const servers = [first, this.#server];
    const holder = event.keepsVips && isMigrated ? 'lb1' : 'lb2';
    const sinceS = await cluster.run('lb1', 'date +%s');
    const faults = await this.#measure(name, servers, this.#getAllowedLosses(name, event), async () => {
      await event.cause(directors, 'lb1');
      await pause(5000);
      await cluster.run(
        holder,
        `timeout 60 sh -c 'until ip address show to ${nat} | grep -q .; do sleep 1; done'`,
      );
    });
    const findStop = `journalctl --since @${sinceS.trim()} --grep 'Result of stop operation for vip-'`;
    if (holder === 'lb1' && (await cluster.tryRun('lb1', findStop)).status === 0)
      faults.push('the VIPs have left lb1');
    const title = `repair of ${name}`;
    faults.push(
      ...(await this.#measure(
        title,
        servers,
        this.#getAllowedLosses(title, { ceilingMs: moveCeilingMs }),
        async () => {
          await event.repair(directors, 'lb1');
          await waitForVipOnNode(cluster, nat, 'lb1');
        },
      )),
    );
    if (
      directors.form.unitFiles &&
      (await cluster.tryRun('lb1', `ipvsadm -Ln ${serviceOfUnit}`)).status !== 0
    )
      faults.push('lb1 lacks the service that the unit of Keepalived adds');
    return isMigrated ? [...faults, ...(await waitForCheckScript(directors, 'lb1'))] : faults;
  }

  async #failServers(): Promise<string[]> {
    const directors = this.#directors;
    await directors.stopOnly(first);
    const faults = await this.#measure('one server is down', [this.#server], noLosses, async () => {});
    // ldirectord uses the sorry server only if the drained server is down too.
    const usesLdirectord = this.#form.options.includes('ldirectord');
    await directors.stopOnly(first, this.#server, ...(usesLdirectord ? [retired] : []));
    faults.push(...(await this.#measure('all servers are down', [sorry], noLosses, async () => {})));
    await directors.stopOnly();
    return faults;
  }

  /** Somebody clears the table of the active node, and then follows the advice of check.sh. */
  async #emptyTable(): Promise<string[]> {
    const directors = this.#directors;
    const { cluster } = directors;
    await cluster.run('lb1', 'ipvsadm --clear');
    const { status, stdout } = await directors.runScript(
      'lb2',
      'bash /var/lib/kp2pcm/cluster/scripts/check.sh --brief',
    );
    await followAdvice(directors, 'lb1', stdout, /lacks all virtual servers/);
    await waitForVipOnNode(cluster, nat, 'lb1');
    const isCritical = status === 2 && stdout.includes('lacks all virtual servers');
    return [
      ...(isCritical ? [] : [`check.sh is not CRITICAL for an empty table:\n${stdout}`]),
      ...(await waitForCheckScript(directors, 'lb1')),
    ];
  }

  /** Somebody deletes a healthy real server from the kernel of the standby, and then follows the advice of check.sh. */
  async #deleteServer(): Promise<string[]> {
    const directors = this.#directors;
    await directors.cluster.run('lb2', `ipvsadm -d -t ${nat}:80 -r ${first}:80`);
    const { stdout } = await directors.runStoredScript('lb1', 'check.sh');
    await followAdvice(directors, 'lb1', stdout, /On lb2, the kernel lacks the real server/);
    return waitForCheckScript(directors, 'lb1');
  }

  /** An update has a line that needs a restart. It must fail at the standby, and the earlier script must undo it. */
  async #refuseReload(): Promise<string[]> {
    const directors = this.#directors;
    const prepare = async (form: Form): Promise<CommandResult> => {
      await copyOutputToNode(directors.cluster, 'lb1', translateForm(form));
      return directors.runScript('lb1', `cd ${nodeOutputDirectory}; bash migrate.sh --yes --step prepare`);
    };
    const globalLines = listBalancerLines(changedWeights, lineThatNeedsRestart);
    const refusal = requireExitStatus(1, await prepare({ ...this.#form, globalLines }));
    const { stdout } = await directors.runStoredScript('lb1', 'check.sh');
    requireExitStatus(0, await prepare(this.#form));
    return [
      ...(refusal.includes('on lb2 has refused the reload') ? [] : [`migrate.sh says:\n${refusal}`]),
      ...(stdout.includes(`has the deleted real server ${retired}`) ? [] : [`check.sh says:\n${stdout}`]),
      ...(await waitForCheckScript(directors, 'lb1')),
    ];
  }

  /** Somebody starts Keepalived on the standby, which stops its checker, and then follows the advice of check.sh. */
  async #startKeepalived(): Promise<string[]> {
    const directors = this.#directors;
    await directors.cluster.run('lb2', 'systemctl unmask keepalived; systemctl start keepalived');
    const { stdout } = await directors.runStoredScript('lb2', 'check.sh');
    await followAdvice(directors, 'lb2', stdout, /Keepalived runs on lb2/);
    await directors.cluster.run('lb2', 'systemctl mask keepalived');
    return waitForCheckScript(directors, 'lb1');
  }

  /** Runs a script while a real server is down, which must not get connections again. */
  async #runScript(
    title: string,
    servers: readonly string[],
    script: (pair: Pair) => Promise<CommandResult>,
  ): Promise<string[]> {
    const directors = this.#directors;
    await directors.stopOnly(first);
    let output = '';
    const faults = await this.#measure(title, servers, lossesOfCutover, async () => {
      output = requireExitStatus(0, await script(directors));
    });
    if (faults.length > 0) printLine(output);
    return faults;
  }

  async #regenerate(): Promise<string[]> {
    await prepareUpdate(this.#directors, this.#release);
    this.#release = undefined;
    return this.#runMigration([this.#server]);
  }

  async #migrate(servers: readonly string[], inspect?: () => Promise<string[]>): Promise<string[]> {
    await copyOutputToNode(this.#directors.cluster, 'lb1', translateForm(this.#form, this.#release));
    return this.#runMigration(servers, inspect);
  }

  async #runMigration(
    servers: readonly string[],
    inspect = async (): Promise<string[]> => [],
  ): Promise<string[]> {
    const directors = this.#directors;
    const faults = await this.#runScript('migrate.sh', servers, (pair) => pair.migrate());
    directors.isMigrated = true;
    faults.push(...(await inspect()));
    await directors.stopOnly();
    return [...faults, ...(await waitForCheckScript(directors, 'lb2'))];
  }

  /** Follows docs/guide/lvs.md. A persistent client must stay with the drained server. */
  async #changeServers(): Promise<string[]> {
    const directors = this.#directors;
    const { cluster, nodes } = directors;
    this.#form = { ...this.#form, globalLines: listBalancerLines(changedWeights) };
    const file = '/etc/keepalived/keepalived.conf';
    for (const node of nodes)
      await cluster.writeFile(node, file, listKeepalivedFiles(this.#form, node)[file] ?? '');
    await directors.stopOnly(first);
    const answers = [await directors.askPersistentServer()];
    this.#server = added;
    const faults = await this.#migrate([second, added], async () => {
      answers.push(await directors.askPersistentServer());
      return answers.every((server) => server === second) ? [] : [`a persistent client got ${answers}`];
    });
    const expected = Object.entries(changedWeights).map(([server, weight]) => `${server} ${weight}`);
    for (const node of nodes) {
      const weights = await directors.readWeights(node);
      if (weights.join() !== expected.join()) faults.push(`the kernel of ${node} has ${weights.join(', ')}`);
    }
    return faults;
  }

  async #rollBack(run: () => Promise<CommandResult>): Promise<string[]> {
    const directors = this.#directors;
    const faults = await this.#runScript('rollback.sh', [this.#server], run);
    directors.isMigrated = false;
    await directors.stopOnly();
    return faults;
  }
}

/**
 * Plays the events under Keepalived, migrates the form, plays the steps, and returns all faults. If the first step is
 * `ldirectord`, the migration uses `--lvs ldirectord`.
 * @param release The checkout of another release, whose scripts are used until the step `regenerate`.
 */
export async function playLvsRound(
  form: Form,
  steps: readonly string[],
  release?: string,
): Promise<string[]> {
  if (!isUserModeLinux) throw new Error('This form needs IPVS. Run: npm run tool -- in-kernel gate lvs');
  const name = process.env['KP2PCM_CLUSTER'] ?? `gate-${process.pid}`;
  const usesLdirectord = steps[0] === 'ldirectord';
  // Only the checker gets the commands of Keepalived's unit. With ldirectord, preflight stops at them.
  const unit = usesLdirectord ? {} : { unitFiles: dropInWithService };
  const directors = new Directors(await LiveCluster.boot(name, listNodes(form)), { ...form, ...unit });
  try {
    const round = new LvsRound(directors, release);
    await directors.startKeepalived();
    const withKeepalived = new Set(steps.filter((step) => step in directorEvents));
    const migration = usesLdirectord ? [] : ['migrate'];
    return await playSteps([...withKeepalived, ...migration, ...steps], [directors], (step) =>
      round.playStep(step),
    );
  } finally {
    await directors.cluster.destroy();
  }
}

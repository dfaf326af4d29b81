import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { type HiddenCommand, listSecretPlaceholders } from '../keepalived/command-secrets.ts';
import { checkerFilePath } from '../mapping/checker-unit.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import type { CommandWithSecrets } from '../plan/command-with-secrets.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { PlanBody } from '../plan/plan.ts';

type Readings = readonly { readonly name: string; readonly hiddenCommands?: readonly HiddenCommand[] }[];

/** Returns a function that tells whether these parts of a plan have a placeholder of a command. */
function createSearch(parts: unknown): (command: HiddenCommand) => boolean {
  const names = new Set(listSecretPlaceholders(JSON.stringify(parts)));
  return ({ words }) => listSecretPlaceholders(words.join(' ')).some((name) => names.has(name));
}

const hasNoSecrets = (readings: Readings): boolean =>
  readings.every(({ hiddenCommands = [] }) => hiddenCommands.length === 0);

/** Lists the commands with secrets that the cluster runs. A node whose file was not given runs those of the others. */
export function listCommandsWithSecrets(
  plan: PlanBody,
  readings: Readings,
): Pick<PlanBody, 'commandsWithSecrets'> {
  if (hasNoSecrets(readings)) return {};
  const isUsed = createSearch([plan.resources, plan.files]);
  const members = [...plan.instances.flatMap(({ nodes }) => nodes), ...(plan.balancers ?? [])];
  const holders = new Set(members.map(({ node }) => node));
  const commandsWithSecrets = plan.nodes.flatMap(({ name: node }) => {
    const own = readings.filter(({ name }) => name === node);
    const sources = own.length > 0 || !holders.has(node) ? own : readings;
    return sources
      .flatMap(({ hiddenCommands = [] }) => hiddenCommands.filter(isUsed))
      .map(
        ({ place, words, at: { file, line, column } }): CommandWithSecrets => ({
          node,
          ...(own.length === 0 && { isAssumed: true }),
          place,
          words,
          from: { file, line, column },
        }),
      );
  });
  return commandsWithSecrets.length > 0 ? { commandsWithSecrets } : {};
}

/** The note lists at most this many further commands. */
const maxFurtherCommands = 10;

/** Says where the secrets come from, and refuses a plan that has a placeholder where nothing would replace it. */
export function reportSecretsOfCommands(plan: PlanBody, readings: Readings): Diagnostic[] {
  if (hasNoSecrets(readings)) return [];
  const commands = readings.flatMap(({ hiddenCommands = [] }) => hiddenCommands);
  const [isUsed, isOutOfReach] = [
    createSearch([plan.resources, plan.files]),
    createSearch(listPartsThatGetNoSecrets(plan)),
  ];
  const refused = commands.filter(
    (command) =>
      isOutOfReach(command) ||
      (isUsed(command) && !/ > path\b/.test(command.place) && createSearch(command.words[0])(command)),
  );
  if (refused.length > 0)
    return refused.map(({ place, at }) =>
      report(pacemakerFindings.secretCannotBeInserted, {
        summary: `the cluster cannot insert the password of ${nameKeyword(place)}`,
        at,
        help: adviseOnRefusedSecret(plan, place),
      }),
    );
  const [first, ...others] = commands.filter(isUsed);
  if (!first) return [];
  return [
    report(pacemakerFindings.passwordInCommand, {
      summary: `the command of ${nameKeyword(first.place)} contains a password`,
      detail: "No generated file has it. migrate.sh takes it from each node's own keepalived.conf.",
      at: first.at,
      notes: others
        .slice(0, maxFurtherCommands)
        .map(({ at }) => ({ text: 'this command also contains a password', at })),
    }),
  ];
}

function adviseOnRefusedSecret({ balancers }: PlanBody, place: string): string {
  if (nameKeyword(place) === 'process')
    return 'translate a copy in which this line ends before the password, with param_match initial; migrate.sh then needs --accept-differences';
  return balancers?.some(({ keeper }) => keeper === 'ldirectord')
    ? 'use --lvs keepalived, or translate a file that names a script on the nodes instead'
    : 'move the command into a script on the nodes, and translate a file that names this script';
}

function nameKeyword(place: string): string {
  const keyword = /(\w+)(?: #\d+)?$/.exec(place)?.[1] ?? '';
  return { script: 'a vrrp_script', path: 'a url' }[keyword] ?? keyword;
}

/** Only the agents that run scripts, the drop-in of Pacemaker and the file of the health checker get secrets. */
function listPartsThatGetNoSecrets(plan: PlanBody): unknown[] {
  return [
    getResourceLookupTables(plan).primitives.filter(
      ({ agent }) => !/^ocf:kp2pcm:(?:track-script|notify|fifo)$/.test(agent),
    ),
    plan.files.filter(({ path }) => path !== checkerFilePath && !path.includes('/pacemaker.service.d/')),
    plan.scripts,
    plan.keepalivedStops?.copies,
  ];
}

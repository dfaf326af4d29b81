import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { DataScript } from '../../keepalived/node-configuration.ts';
import { parseRoleCommand } from '../../keepalived/services/role-commands.ts';
import { classifyStorageCommand } from '../../keepalived/services/storage-commands.ts';
import type { MovingGroup } from './moving-group.ts';
import { listNotifyScriptsOfGroup } from './replicated-data.ts';
import { type ClusterServer, listIdentifiers, trimFinalSlash } from './running-servers.ts';

/** A server that a notify script promotes. */
export interface PromotedServer {
  /** Equal for two promotions of the same server. It may contain a password, and must never be shown. */
  readonly key: string;
  /** The port, directory or name of the server, if the command or the facts tell it. */
  readonly identifier: string | undefined;
  readonly running?: ClusterServer;
  /** True if the command may as well be about another server. */
  readonly isUncertain: boolean;
  readonly script: DataScript;
}

/** Lists the servers that the notify scripts of a group promote, each once. */
export function listPromotedServers(
  group: MovingGroup,
  { configurations }: FailoverCluster,
  running: readonly ClusterServer[],
): PromotedServer[] {
  const ofGroup = new Set(listNotifyScriptsOfGroup(group));
  const found = configurations.flatMap(({ node, dataScripts = [] }) =>
    dataScripts
      .filter(({ notify, target }) => notify && ofGroup.has(notify) && target !== 'disk')
      .flatMap((script) => identifyServers(script, running).map((server) => ({ ...server, node }))),
  );
  return [...groupByKey(found, ({ script }) => script.target).values()].flatMap((ofProduct) => {
    // A mere hint of a promotion, such as a trigger file, is no evidence of a further server.
    const commands = ofProduct.filter(({ script }) => script.words);
    const servers = commands.length > 0 ? commands : ofProduct;
    // Two nodes may promote the same server with different commands. If no command names its server, use only the
    // node with the most commands, so that no server is counted twice.
    const unidentified = servers.filter(({ identifier }) => identifier === undefined);
    const [ofOneNode = []] = [...groupByKey(unidentified, ({ node }) => node).values()].sort(
      (one, other) => other.length - one.length,
    );
    const counted = [...servers.filter(({ identifier }) => identifier !== undefined), ...ofOneNode];
    return [...groupByKey(counted, ({ key }) => key).values()].map(
      (same) => same.find(({ isUncertain }) => !isUncertain) ?? same[0],
    );
  });
}

function identifyServers(script: DataScript, running: readonly ClusterServer[]): PromotedServer[] {
  const { target, words = [] } = script;
  const identifier = findIdentifierInCommand(words);
  const ofProduct = running.filter(({ product }) => product === target);
  const named = ofProduct.filter(({ product, parameters }) =>
    namesServer(script, listIdentifiers(product, parameters)),
  );
  const candidates = named.length > 0 || identifier !== undefined ? named : ofProduct;
  if (candidates.length === 0)
    return [
      {
        key: `${target} ${identifier ?? words.join(' ')}`,
        identifier,
        isUncertain: identifier === undefined,
        script,
      },
    ];
  return candidates.map((server) => ({
    key: `${running.indexOf(server)}`,
    identifier: listIdentifiers(server.product, server.parameters)[0],
    running: server,
    isUncertain: named.length === 0 && candidates.length > 1,
    script,
  }));
}

/** Only the plainest commands, which a resource can replace, are known to name their server. */
function findIdentifierInCommand(words: readonly string[]): string | undefined {
  const [drbd, ...others] = classifyStorageCommand({ words, inputs: [], isRemote: false, isCertain: false });
  if (drbd?.kind === 'drbd' && others.length === 0) return /^(?!all$)[\w.-]+$/.exec(drbd.resource)?.[0];
  const server = parseRoleCommand(words)?.server;
  return server === undefined || !/^[\w./@+-]+$/.test(server) ? undefined : trimFinalSlash(server);
}

/** True if the command of a promotion has one of a server's identifiers among its arguments. */
export function namesServer({ words = [] }: DataScript, identifiers: readonly string[]): boolean {
  const known = findIdentifierInCommand(words);
  const values =
    known === undefined ? words.map((word) => trimFinalSlash(word.replace(/^--\w+=|^-\w/, ''))) : [known];
  return values.some((value) => identifiers.includes(value));
}

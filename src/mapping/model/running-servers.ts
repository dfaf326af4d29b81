// A server is identified by its port, its directory or its name, because a node may run several of one product.

import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import { findReplicationProduct, type ReplicationProduct } from '../../plan/replication.ts';

export type AgentParameters = Readonly<Record<string, string>>;

/** A server that the facts show on at least one node. */
export interface ClusterServer {
  readonly product: ReplicationProduct;
  readonly agent: string;
  readonly nodes: readonly string[];
  /** The parameters on the first node that has each. */
  readonly parameters: AgentParameters;
  /** The parameters that differ between the nodes, each with a text such as `/a on db1, /b on db2`. */
  readonly differences: ReadonlyMap<string, string>;
  /** The parameters that no node could get from the server itself. */
  readonly unconfirmed: readonly string[];
  readonly units: readonly string[];
}

/** The parameters that tell the servers of a product apart, most telling first, each with the agent's default. */
const identifyingParameters: Readonly<Record<ReplicationProduct, AgentParameters>> = {
  PostgreSQL: { pgdata: '/var/lib/pgsql/data', datadir: '', pgport: '5432' },
  Redis: { port: '6379', config: '' },
  DRBD: { drbd_resource: '' },
};

export const trimFinalSlash = (path: string): string => path.replace(/(?<=.)\/$/, '');

/** Returns the ports, paths and names by which a command or kp2pcm.yaml may refer to a server. */
export function listIdentifiers(product: ReplicationProduct, parameters: AgentParameters): string[] {
  const { rundir, socket_name: socket } = parameters;
  return [
    ...Object.entries(identifyingParameters[product]).map(([name, usual]) =>
      trimFinalSlash(parameters[name] ?? usual),
    ),
    ...(rundir && socket ? [`${rundir}/${socket}`] : []),
  ].filter((identifier) => identifier !== '');
}

/** Returns a phrase such as `the Redis server on port 6390`. */
export function describeServer(product: string, identifier: string | undefined): string {
  if (product === 'DRBD')
    return identifier === undefined ? 'a DRBD resource' : `the DRBD resource ${identifier}`;
  if (identifier === undefined) return `a ${product} server`;
  return `the ${product} server ${identifier.startsWith('/') ? 'in' : 'on port'} ${identifier}`;
}

/** Joins the servers of all nodes. If no node has two of a database, its servers belong together whatever their ports. */
export function listRunningServers({ configurations }: FailoverCluster): ClusterServer[] {
  const all = configurations.flatMap(({ node, facts }) =>
    (facts?.servers ?? []).flatMap((server) => {
      const product = findReplicationProduct(server.agent);
      return product ? [{ ...server, product, node }] : [];
    }),
  );
  const onOneNode = [...groupByKey(all, ({ node, product }) => `${node} ${product}`).values()];
  const repeated = new Set(['DRBD', ...onOneNode.flatMap(([, second]) => second?.product ?? [])]);
  // Two servers of one node can share a port, if they listen on different addresses.
  const counts = new Map<string, number>();
  const keyed = all.map((server) => {
    const { node, product, parameters } = server;
    const identifier = parameters['pgport'] ?? listIdentifiers(product, parameters)[0];
    const key = repeated.has(product) ? `${product} ${identifier}` : product;
    const count = (counts.get(`${node} ${key}`) ?? 0) + 1;
    counts.set(`${node} ${key}`, count);
    return { ...server, key: `${key} ${count}` };
  });
  return [...groupByKey(keyed, ({ key }) => key).values()].map((copies): ClusterServer => {
    const [{ product, agent, parameters: first }] = copies;
    const parameters: AgentParameters = Object.assign(
      { ...first },
      ...copies.toReversed().map((copy) => copy.parameters),
    );
    const names = Object.keys(parameters);
    const describe = (name: string): string =>
      copies.map((copy) => `${copy.parameters[name] ?? 'nothing'} on ${copy.node}`).join(', ');
    const differing = names.filter((name) =>
      copies.some((copy) => copy.parameters[name] !== parameters[name]),
    );
    return {
      ...{ product, agent, parameters },
      nodes: copies.map(({ node }) => node),
      differences: new Map(differing.map((name) => [name, describe(name)])),
      unconfirmed: names.filter((name) => copies.every(({ unconfirmed }) => unconfirmed?.includes(name))),
      units: copies.flatMap(({ unit }) => unit?.replace(/\.service$/, '') ?? []),
    };
  });
}

export function getPlainParameters({ parameters }: ReplicatedResource): AgentParameters {
  return Object.fromEntries(
    parameters.flatMap(({ name, value }) => (typeof value === 'string' ? [[name, value]] : [])),
  );
}

/** Returns the running servers that a resource may mean. Its most telling parameter that fits any server decides. */
export function findServersOfResource(
  resource: ReplicatedResource,
  running: readonly ClusterServer[],
): ClusterServer[] {
  const product = findReplicationProduct(resource.agent.value);
  if (!product) return [];
  const parameters = getPlainParameters(resource);
  const given = Object.keys(identifyingParameters[product]).flatMap((name) => parameters[name] ?? []);
  const ofProduct = running.filter((server) => server.product === product);
  if (given.length === 0) return ofProduct;
  const matches = given
    .map((value) =>
      ofProduct.filter((server) =>
        listIdentifiers(product, server.parameters).includes(trimFinalSlash(value)),
      ),
    )
    .filter((servers) => servers.length > 0);
  return matches.find((servers) => servers.length === 1) ?? matches[0] ?? [];
}

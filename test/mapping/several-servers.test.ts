import { appendFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import {
  buildRedis,
  buildRedisYaml,
  draftReplication,
  fencingYaml,
  pair,
  translatePair,
  writePair,
} from '../collect/collected-pair.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const workplace = useTemporaryDirectory();
const promoteRedis = (options: string): string => `redis-cli ${options} replicaof no one\n`;

it.each(["su - postgres -c 'pg_ctl promote -D /srv/a'", 'runuser -u postgres -- pg_ctl promote -D /srv/a'])(
  'a promotion as another user is about one server: %s',
  async (command) => {
    writePair(workplace, [command]);
    const draft = await draftReplication(workplace);
    expect(draft).not.toContain('pg-2');
    const { plan, messages } = await translatePair(workplace, fencingYaml + draft);
    expect([plan?.followed?.length, /KP63|KP601/.exec(messages)]).toEqual([1, null]);
  },
);

describe('two servers', () => {
  it.each([
    ['pg_ctlcluster 16 blog promote', 'pg_ctlcluster 16 wiki promote', '/etc/postgresql/16/wiki'],
    ['pg_ctl -D /srv/a promote', 'pg_ctl -D /srv/b promote', '/srv/b'],
    [promoteRedis(''), promoteRedis('-p 7002'), '7002'],
  ])('of two instances are two resources: %s', async (first, second, identifier) => {
    writePair(workplace, [first, second]);
    const draft = await draftReplication(workplace);
    expect(draft).toContain(`"${identifier}"\n`);
    const { plan, messages } = await translatePair(workplace, fencingYaml + draft);
    expect(new Set(plan?.followed?.map(({ resource }) => resource)).size).toBe(2);
    expect(messages).not.toMatch(/KP63|KP600/);
    const swapped = draft.replace(/"V([12])"/g, (_, id) => `V${3 - id}`);
    expect((await translatePair(workplace, fencingYaml + swapped)).messages).toContain('KP635');
  });

  it('of one instance are two resources, and the draft does not advise dropping the script', async () => {
    writePair(workplace, [promoteRedis('') + promoteRedis('-p 7002')]);
    const draft = await draftReplication(workplace);
    expect(draft).toContain('WARNING: the scripts of V1 also promote the Redis server on port 7002');
    expect(draft).not.toContain('replaced-scripts');
    expect((await translatePair(workplace, fencingYaml + draft)).messages).toContain(
      'KP601 no instance follows redis-2',
    );
  });
});

describe('a script under replaced-scripts', () => {
  const both = [buildRedis('7001'), buildRedis('7002')];
  it.each([
    [promoteRedis('-p 7002'), undefined, 'promotes the Redis server on port 7002'],
    [promoteRedis('--tls -p 7002'), undefined, 'may promote a Redis server'],
    [promoteRedis('--tls -p 7002'), both, 'promotes the Redis server on port 7002'],
    [promoteRedis('-p "$(cat /port)"'), both, 'may promote the Redis server on port 7002'],
    ['pg_ctl -D /srv/pg promote', undefined, 'promotes the PostgreSQL server in /srv/pg'],
    ['drbdadm primary r1', undefined, 'promotes the DRBD resource r1'],
  ])('gets a warning if it also runs %s', async (command, servers, warning) => {
    writePair(workplace, [promoteRedis('--tls -p 7001') + command], servers && (() => ({ servers })));
    const { messages } = await translatePair(workplace, buildRedisYaml('port: 7001'));
    expect(messages.match(/^KP634 [^,]*/gm)).toEqual([`KP634 notify_master of V1 ${warning}`]);
    expect((await workplace.kp2pcm(pair)).stderr).toContain('do not migrate yet');
  });

  it.each([
    ['-p "$(cat /port)"', undefined],
    ['--tls -p 7001', both],
  ])('gets no warning if it promotes only the followed server: %s', async (options, servers) => {
    writePair(workplace, [promoteRedis(options)], servers && (() => ({ servers })));
    const { messages } = await translatePair(workplace, buildRedisYaml('port: 7001'));
    expect(messages.match(/KP606|KP634/g)).toEqual(['KP606']);
  });
});

it.each([
  ['valkey', true],
  ['store-7001', true],
  ['store-7002', false],
])('a check of the unit %s is refused beside the agent for port 7001: %s', async (unit, isRefused) => {
  const servers = ['7001', '7002'].map((port) => ({ ...buildRedis(port), unit: `store-${port}.service` }));
  writePair(workplace, [':'], () => ({ servers }));
  const check = `\nvrrp_script up {\nscript "/bin/systemctl is-active ${unit}"\n}\n`;
  const tracker = renderVrrpInstance({
    id: 9,
    name: 'V9',
    interface: 'eth0',
    priority: 100,
    addresses: ['10.0.0.9/24'],
    lines: ['track_script {', 'up', '}'],
  });
  for (const node of pair)
    appendFileSync(workplace.path(node, 'etc/keepalived/keepalived.conf'), check + tracker);
  const { messages } = await translatePair(workplace, buildRedisYaml('port: 7001'));
  expect(messages.includes('KP607')).toBe(isRefused);
});

import { appendFileSync, renameSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { NodeFacts } from '../../src/keepalived/node-facts.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import {
  buildRedis,
  buildRedisYaml,
  draftReplication,
  fencingYaml,
  pair,
  translatePair,
  writePair,
} from './collected-pair.ts';

const workplace = useTemporaryDirectory();
const promote = 'redis-cli -a pw -p "$(cat /opt/port)" replicaof no one';

describe('the facts of the nodes', () => {
  it.each([
    ['2.3.3', [], '2.3.3'],
    ['2.3.3', ['--keepalived=2.1'], '2.1.5'],
    ['2.3.3', ['--keepalived=2.2'], '2.2.8'],
    ['3.0.0', [], '2.4.3'],
  ] as const)('with the release %s and the options %j give %s', async (release, options, wanted) => {
    writePair(workplace, [':'], () => ({ keepalived: { configuration: '/k', release } }));
    expect((await translatePair(workplace, '', ...options)).plan?.release).toBe(wanted);
  });

  it('give Corosync a link in the shared subnet of each VRRP interface, unless kp2pcm.yaml has addresses', async () => {
    const getFacts = (node: number): Partial<NodeFacts> => ({
      addresses: [
        { interface: 'admin', address: `10.9.0.${node}`, prefixLength: 24 },
        { interface: 'eth0', address: `2001:db8::${node}`, prefixLength: 64 },
        { interface: 'eth0', address: `10.7.${node}.1`, prefixLength: 24 },
        { interface: 'eth0', address: `10.0.0.${node}`, prefixLength: 24 },
        { interface: 'eth1', address: `10.5.1.${node}`, prefixLength: 24 },
      ],
    });
    writePair(workplace, [':', ':'], getFacts);
    const { plan, messages } = await translatePair(workplace);
    expect(plan?.nodes[1]?.addresses).toEqual(['10.0.0.2', '10.5.1.2']);
    expect(messages).not.toContain('KP224');
    expect((await workplace.kp2pcm(['init', ...pair])).stdout).toContain(
      '\n    addresses: ["10.0.0.2", "10.5.1.2"]',
    );
    const own = await translatePair(
      workplace,
      'nodes: { db1: { addresses: [10.9.0.1] }, db2: { addresses: [10.9.0.2] } }',
    );
    expect(own.plan?.nodes[1]?.addresses).toEqual(['10.9.0.2']);
  });

  it('name a node whose directory is named after its address', async () => {
    writePair(workplace, [':'], () => ({}));
    renameSync(workplace.path('db2'), workplace.path('10.0.0.2'));
    expect((await workplace.kp2pcm(['-o', 'out', '10.0.0.2', 'db1'])).stderr).not.toContain(
      'kp2pcm-facts.json',
    );
    expect((await workplace.kp2pcm(['diff', 'out', '.'])).exitCode).toBe(0);
    expect((await workplace.kp2pcm(['survey', '.'])).stdout).toContain('db2=');
  });

  it('give a draft without guesses, which translates without a message about the servers', async () => {
    writePair(workplace, [promote], () => ({ servers: [buildRedis('7001')] }));
    const draft = await draftReplication(workplace);
    expect(draft).toContain('has found these values on db1, db2.\n');
    expect(draft).toContain('bin: "/opt/redis-server"\n      config: "/opt/7001.conf"\n      port: "7001"\n');
    const { plan, messages } = await translatePair(workplace, fencingYaml + draft);
    expect([plan?.followed?.length, /KP63/.test(messages)]).toEqual([1, false]);
  });

  it('add the parameters that kp2pcm.yaml does not set', async () => {
    writePair(workplace, [':'], () => ({ servers: [buildRedis('7001'), buildRedis('7002')] }));
    const { plan } = await translatePair(workplace, buildRedisYaml('port: 7002, bin: /mine'));
    expect(plan?.resources.find(({ id }) => id === 'r')).toMatchObject({
      attributes: { bin: '/mine', config: '/opt/7002.conf' },
    });
  });

  it.each([
    ['user: redis', 'KP633 r fits several'],
    ['port: 7003', 'KP633 r fits none'],
    ['port: 7001', 'KP633 bin of r differs'],
  ])('are not guessed from for the parameters { %s }', async (parameters, message) => {
    writePair(workplace, [':'], (node) => ({
      servers: [buildRedis('7001', `/opt/${node}`), buildRedis('7002')],
    }));
    const { plan, messages } = await translatePair(workplace, buildRedisYaml(parameters));
    expect(messages).toContain(message);
    expect(plan?.resources.find(({ id }) => id === 'r')).not.toHaveProperty('attributes.bin');
  });

  it.each([[pair], [['db1/']]])('keep the includes of %j inside the directory of the node', async (given) => {
    writePair(workplace, [':'], () => ({}));
    workplace.write({ mine: 'outer_word', 'db1/its': 'inner_word' });
    const includes = '\ninclude ../../its\ninclude ../../../mine\ninclude ../../{..,a}/m*\n';
    appendFileSync(workplace.path('db1/etc/keepalived/keepalived.conf'), includes);
    const { stdout } = await workplace.kp2pcm(['check', ...given]);
    expect(stdout.match(/\w+_word/g)).toEqual(['inner_word']);
  });

  it('keep a compiled program from counting as an unread script', async () => {
    for (const programs of [[], ['/opt/tool']]) {
      writePair(workplace, ['/opt/tool'], () => ({ programs }));
      expect(
        /provisional.*review them yourself/.test((await workplace.kp2pcm(['--emit', 'pcs', ...pair])).stderr),
      ).toBe(programs.length === 0);
    }
  });

  it.each([
    ['\0\0\0\0', 'it is not a readable text file'],
    ['{', 'it is not valid JSON'],
    ['{"format": "kp2pcm-facts/2"}', 'its format is not kp2pcm-facts/1'],
    [
      '{"format": "kp2pcm-facts/1", "name": "db1", "keepalived": {"release": 2}}',
      'keepalived.release is missing or not valid',
    ],
  ])('are refused if the file is %j', async (text, problem) => {
    writePair(workplace, [':']);
    workplace.write({ 'db1/kp2pcm-facts.json': text });
    const { plan, messages } = await translatePair(workplace);
    expect(plan).toBeUndefined();
    expect(messages).toContain(`KP625 db1/kp2pcm-facts.json cannot be read: ${problem}`);
  });
});

describe('a draft without facts', () => {
  it.each([
    [promote, 'port: "6379"  # guessed'],
    ['redis-cli -p 7001 replicaof no one', 'port: "7001"\n'],
    ['valkey-cli replicaof no one', 'bin: "/usr/bin/valkey-server"  # guessed'],
    ['/usr/pgsql-16/bin/pg_ctl promote', 'pgdata: "/var/lib/pgsql/16/data"  # guessed'],
    ['drbdadm primary all', 'drbd_resource: "r0"  # guessed'],
  ])('for %s has %j, and names kp2pcm collect', async (script, line) => {
    writePair(workplace, [script]);
    const draft = await draftReplication(workplace);
    expect(draft).toContain(line);
    expect(draft).toContain('kp2pcm collect');
  });
});

import { expect, it } from 'vitest';
import type { CollectedNode } from '../../src/collect/collect-node.ts';
import {
  addHarmlessWords,
  listFilesWithSecrets,
  type MaskedNode,
  maskCollectedNodes,
} from '../../src/collect/masked-copies.ts';
import { describeTranslation } from '../../src/pipeline/comparable-result.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { translatePair } from './collected-pair.ts';
import { checkOutNodes, collectFiles } from './node-in-memory.ts';

const workplace = useTemporaryDirectory();

interface Setup {
  readonly passwords?: readonly [string, string];
  readonly head?: string;
  readonly notify?: string;
  readonly check?: string;
  readonly files?: Readonly<Record<string, string>>;
}

function collectPair({
  passwords = ['tulip', 'tulip'],
  head = '',
  notify = '/opt/up',
  check,
  files,
}: Setup): Promise<CollectedNode[]> {
  return Promise.all(
    passwords.map((password, index) => {
      const lines = [
        'authentication {',
        'auth_type PASS',
        `auth_pass ${password}`,
        '}',
        `notify_master "${notify}"`,
        ...(check ? ['track_script {', 'chk', '}'] : []),
      ];
      const instance = renderVrrpInstance({ priority: 100 - index, lines });
      const script = check ? `vrrp_script chk {\nscript "${check}"\n}\n` : '';
      return collectFiles(`db${index + 1}`, `${script}${head}\n${instance}`, { '/opt/up': ':\n', ...files });
    }),
  );
}

function mask(nodes: readonly CollectedNode[]): MaskedNode[] {
  const results = maskCollectedNodes(
    new Map(nodes.map((node) => [node.facts.name, node])),
    describeTranslation,
  );
  return [...results.values()].map(({ value, diagnostics: [error] }) => {
    if (!value) throw new Error(`${error?.code} ${error?.summary}: ${error?.detail}`);
    return value;
  });
}

const joinFiles = (nodes: readonly CollectedNode[]): string =>
  Buffer.concat(nodes.flatMap(({ files }) => [...files.values()])).toString('latin1');

function translate(nodes: readonly CollectedNode[], yaml = ''): ReturnType<typeof translatePair> {
  checkOutNodes(workplace, nodes);
  return translatePair(workplace, yaml);
}

it.each<[string, string, boolean, string?]>([
  ['tulip', 'tulip', false],
  ['tulip1', 'tulip2', true],
  ['tulip678a', 'tulip678', false],
  ['"tulip"', 'tulip', false],
  ["'tulip'", 'tulip', true],
  ['a tulip', '12345678#tulip', true],
  ['"a tulip"', '"a#tulip"', true],
  ['tulip\xc3\xa0', 'tulip\xc3\xa4\r', true],
  ['$tulip', '$tulip', false],
  ['$A', 'tulip', false, '$B=tulip\n$A=${B}'],
  ['${A}', '${A}', true, '@db1 $A=tulip1\n@db2 $A=tulip2\n@db3 $A=tulip3'],
  ['tulip7', 'tulip7', false, '# auth_pass tulip\n! Ask for tulip7'],
])('gives the same plan and messages for the passwords %j and %j', async (one, other, differ, head = '') => {
  const nodes = await collectPair({ passwords: [one, other], head });
  expect(joinFiles(mask(nodes))).not.toContain('tulip');
  const exact = await translate(nodes);
  expect(exact.plan).toBeDefined();
  expect(exact.messages.includes('KP213')).toBe(differ);
  expect(await translate(mask(nodes))).toEqual(exact);
});

it('writes the same bytes for any password, so that no guess can be tested', async () => {
  const [one, other] = [await collectPair({}), await collectPair({ passwords: ['1111', '1111'] })];
  expect(joinFiles(mask(one))).toBe(joinFiles(mask(other)));
});

it('masks what the scripts use as a password, and still sees what they do', async () => {
  const files = {
    '/opt/up':
      '#!/bin/sh\n. /opt/env\nask() { redis-cli -a "$1" replicaof no one; }\nask tulips\nmysql -p$W\nsystemctl start nginx\n',
    '/opt/env': '# B\xfcro\nW=tulip\n',
  };
  const nodes = await collectPair({ passwords: ['nginx', 'nginx'], files });
  expect(nodes.map((node) => listFilesWithSecrets(node, describeTranslation))[0]).toEqual([
    'etc/keepalived/keepalived.conf',
    'opt/env',
    'opt/up',
  ]);
  expect(joinFiles(mask(nodes))).not.toContain('tulip');
  expect(joinFiles(mask(nodes))).toMatch(/B\xfcro.*start nginx/s);
  const exact = await translate(nodes);
  expect(exact.plan?.dataScripts).not.toHaveLength(0);
  expect(await translate(mask(nodes))).toEqual(exact);
});

it.each(['/usr/bin/mysqladmin -ptulip ping', '/usr/bin/curl https://hooks.example.com/tulip'])(
  'refuses %s in keepalived.conf, and masks it once it is in a script',
  async (notify) => {
    await expect(collectPair({ notify }).then(mask)).rejects.toThrow(/KP681 db1\/.*conf:\d+ has a secret/);
    expect(joinFiles(mask(await collectPair({ files: { '/opt/up': notify } })))).not.toContain('tulip');
  },
);

it('refuses a script that masking would change, until it reads its secret from a file', async () => {
  const withToken = (token: string): Promise<CollectedNode[]> =>
    collectPair({ files: { '/opt/up': `TOKEN=${token}\ncase $TOKEN in t*) mount /srv;; esac\n` } }).then(
      mask,
    );
  await expect(withToken('tulip')).rejects.toThrow('KP681 db1/opt/up:1 has a secret that the plan needs');
  expect(await withToken('$(cat /opt/token)')).toHaveLength(2);
});

it.each([
  ['a port', '/usr/bin/sudo -u postgres pg_isready -p5432'],
  ['an ID that looks random', '/opt/up vnic.abcdefgh23456madeup7ijklmnop'],
])('keeps %s that the plan needs, and names its line', async (_, check) => {
  const nodes = await collectPair({ check });
  const masked = mask(nodes);
  expect(masked[0]?.uncertainFiles).toEqual([{ path: 'db1/etc/keepalived/keepalived.conf', lines: [2] }]);
  expect(await translate(masked)).toEqual(await translate(nodes));
});

it.each<[string, string, Setup]>([
  [
    'ok',
    "opt/up:1 .* after 'PASS='",
    { check: '/opt/up', files: { '/opt/up': 'pidof nginx && PASS=ok\n[ "$PASS" = ok ]\n' } },
  ],
  [
    'radiusd',
    "opt/up:1 .* after 'AUTH='",
    { check: '/opt/up', files: { '/opt/up': 'AUTH=radiusd\nsystemctl is-active $AUTH\n' } },
  ],
  [
    'haproxy1',
    'conf:2 .* equals a VRRP password',
    { check: '/usr/bin/docker top haproxy1', passwords: ['haproxy1', 'haproxy1'] },
  ],
])(
  'shows where the plan needs %s, and gives the same plan once that word is called harmless',
  async (word, error, setup) => {
    const nodes = await collectPair({ ...setup, head: '# TOKEN=tulip7' });
    expect(() => mask(nodes)).toThrow(new RegExp(`KP681 db1/\\S*${error}`));
    const masked = mask(nodes.map((node) => addHarmlessWords(node, [word, 'absent'])));
    expect(masked[0]?.facts.harmlessWords).toEqual([word]);
    expect(joinFiles(masked)).not.toMatch(/tulip|auth_pass haproxy1/);
    const [exact, copy] = [await translate(nodes), await translate(masked)];
    // Only the facts of the masked copies say that the word is no secret.
    const aboutSecrets = { maskedWords: [], scriptCopies: [] };
    expect({ ...copy.plan, ...aboutSecrets }).toEqual({ ...exact.plan, ...aboutSecrets });
  },
);

it.each(['nginx', '1111'])('accepts the VRRP password %s, which a check also has as a word', async (word) => {
  const nodes = await collectPair({ passwords: [word, word], check: `/usr/bin/pidof ${word}` });
  expect(joinFiles(mask(nodes))).not.toContain(`auth_pass ${word}`);
});

it('refuses passwords whose difference the labels would hide', async () => {
  const nodes = await collectPair({ passwords: ['a${N}', 'a${N}'], head: '@db1 $N=1\n@db2 $N=2' });
  expect(() => mask(nodes)).toThrow('cannot replace with a label');
});

it('refuses a password that it has not found in the text', async () => {
  const nodes = await collectPair({ passwords: ['$A', '$A'], head: '$A= \\\ntulip' });
  expect(() => mask(nodes)).toThrow('KP681');
});

it('says that it cannot compare nodes that were masked separately', async () => {
  const nodes = await collectPair({});
  const { messages } = await translate(nodes.flatMap((node) => mask([node])));
  expect(messages).toContain('KP683');
  expect(messages).not.toContain('KP213');
  expect((await translate(mask(nodes))).messages).not.toContain('KP683');
});

it('writes no plan in which a resource has a masked secret', async () => {
  const { plan, messages } = await translate(await collectPair({ notify: '/opt/up KP2PCM_MASKED' }));
  expect([plan, messages]).toEqual([undefined, expect.stringContaining('KP684')]);
});

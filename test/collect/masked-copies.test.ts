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
  readonly passwords?: readonly string[];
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

it('masks a password in Latin-1, and keeps the other bytes of a file that is not UTF-8', async () => {
  const head = '# \xb2\xe2\xca\xd4 \xc3\xa4';
  const files = { '/opt/up': 'echo f\xfcr\nmysql -ptulip\xfc42\n' };
  const copies = joinFiles(mask(await collectPair({ passwords: ['tulip\xfc', 'tulip\xfc'], head, files })));
  expect(copies).toContain(head);
  expect(copies).toContain('echo f\xfcr\n');
  expect(copies).not.toContain('tulip');
});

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

it.each([
  '/usr/bin/mysqladmin -ptulip ping',
  '/usr/bin/curl https://hooks.example.com/tulip',
  '/opt/up -u monitor -p tulip',
])('masks the secret of %s in keepalived.conf, and the copies give the same plan', async (notify) => {
  const nodes = await collectPair({ notify });
  const masked = mask(nodes);
  expect(joinFiles(masked)).toContain('KP2PCM_MASKED');
  expect(joinFiles(masked)).not.toContain('tulip');
  const exact = await translate(nodes);
  expect(exact.plan).toBeDefined();
  expect((await translate(masked)).plan).toEqual(exact.plan);
});

it.each<[string, Setup]>([
  [
    'its script uses as a password',
    { check: '/opt/up tulips', files: { '/opt/up': 'redis-cli -a "$1" ping\n' } },
  ],
  ['repeats the VRRP password', { check: '/opt/up tulip77', passwords: ['tulip77', 'tulip77'] }],
  ['has the VRRP password as a part', { check: '/opt/up tulip77/orders', passwords: ['tulip77', 'tulip77'] }],
  ['looks random', { check: '/opt/up tulip23456madeup7ijklmnop' }],
])('masks an argument in keepalived.conf that %s', async (_, setup) => {
  const text = joinFiles(mask(await collectPair(setup)));
  expect(text).toContain('script "/opt/up KP2PCM_MASKED');
  expect(text).not.toContain('tulip');
});

it('refuses to mask a setting that is no command', async () => {
  const nodes = await collectPair({ head: '$AUTH=lb\nglobal_defs {\nscript_user $AUTH\n}' });
  expect(() => mask(nodes)).toThrow(/KP681 db1\/.*conf:1 has a secret/);
});

it('refuses a script that masking would change, until it reads its secret from a file', async () => {
  const withToken = (token: string): Promise<CollectedNode[]> =>
    collectPair({ files: { '/opt/up': `TOKEN=${token}\ncase $TOKEN in t*) mount /srv;; esac\n` } }).then(
      mask,
    );
  await expect(withToken('tulip')).rejects.toThrow('KP681 db1/opt/up:1 has a secret that the plan needs');
  expect(await withToken('$(cat /opt/token)')).toHaveLength(2);
});

it('keeps a port that the plan needs, and names its line', async () => {
  const nodes = await collectPair({ check: '/usr/bin/sudo -u postgres pg_isready -p5432' });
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
])(
  'shows where the plan needs %s, and gives the same plan once that word is called harmless',
  async (word, error, setup) => {
    const nodes = await collectPair({ ...setup, head: '# TOKEN=tulip7' });
    expect(() => mask(nodes)).toThrow(new RegExp(`KP681 db1/\\S*${error}`));
    const masked = mask(nodes.map((node) => addHarmlessWords(node, [word, 'absent'])));
    expect(masked[0]?.facts.harmlessWords).toEqual([word]);
    expect(joinFiles(masked)).not.toMatch(/tulip/);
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

it('notices different passwords of nodes that were masked together, also beside a node that was not', async () => {
  const [first] = await collectPair({});
  const [, ...others] = await collectPair({ passwords: ['tulip', 'tulip', 'lily'] });
  checkOutNodes(workplace, [...mask(first ? [first] : []), ...mask(others)]);
  expect((await workplace.kp2pcm(['check', 'db1/', 'db2/', 'db3/'])).stderr).toMatch(
    /KP213.* on db3 than on db2/,
  );
});

it('says that it cannot compare nodes that were masked separately', async () => {
  const nodes = await collectPair({});
  const { messages } = await translate(nodes.flatMap((node) => mask([node])));
  expect(messages).toContain('KP683');
  expect(messages).not.toContain('KP213');
  expect((await translate(mask(nodes))).messages).not.toContain('KP683');
});

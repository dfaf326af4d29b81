import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { createMasker } from '../../src/keepalived/masking/mask-files.ts';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { describeNodes, translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import {
  createMemoryTree,
  listDiagnosticCodes,
  planNodes,
  translateNodes,
  translateSingleFile,
} from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { renderEveryKindOfCommand } from './commands-with-secrets.ts';

const pairWithCheck = (command: string) =>
  renderVrrpPair({ lines: 'track_script {\nc\n}', before: `vrrp_script c {\nscript "${command}"\n}\n` });
const listWords = (plan: Plan | undefined) => plan?.commandsWithSecrets?.map(({ words }) => words.join(' '));
const planCheck = (command: string): Plan => planNodes(pairWithCheck(command)).plan;

describe('a configuration with a secret in every kind of command', () => {
  const texts = {
    lb1: renderEveryKindOfCommand('Quince-1', 150),
    lb2: renderEveryKindOfCommand('Quince-2', 100),
  };
  const { plan, diagnostics } = planNodes(texts);

  it('has it in no generated file, message or description', () => {
    const files = createMemoryTree({ 'lb1.conf': texts.lb1 });
    const described = describeNodes({
      nodes: [{ name: 'lb1', path: 'lb1.conf', named: true }],
      files,
      options: {},
    });
    expect(described.document).toBeDefined();
    const everything = JSON.stringify([emitArtefacts(plan), diagnostics, described.document]);
    expect(everything.match(/.{0,80}Quince/g)).toBeNull();
    expect(plan.commandsWithSecrets?.filter(({ node }) => node === 'lb2')).toHaveLength(11);
  });

  it.each(['KP2PCM_MASKED', 'a&much&longer&one'])('gives the same files with %s', (secret) => {
    const other = planNodes({
      lb1: renderEveryKindOfCommand(secret, 150),
      lb2: renderEveryKindOfCommand(secret, 100),
    });
    expect(emitArtefacts(other.plan)).toEqual(emitArtefacts(plan));
  });

  it('gets a note, and no warning about it', () => {
    expect(diagnostics.filter(({ code }) => code === 'KP385')).toMatchObject([{ severity: 'note' }]);
  });

  it.each(['configure.sh', 'cib.xml', 'configure.crm', 'ha_cluster.yml', 'install-files.sh'] as const)(
    'is refused as %s, which cannot store it on the nodes',
    (name) => {
      expect(emitTarget(plan, name)).toMatchObject({ value: undefined, diagnostics: [{ code: 'KP399' }] });
    },
  );

  it('is refused with ldirectord', () => {
    const refused = translateNodes(texts, { lvs: 'ldirectord' });
    expect([refused.plan, listDiagnosticCodes(refused)]).toEqual([
      undefined,
      expect.arrayContaining(['KP399']),
    ]);
  });
});

it('the marker of a masked copy is a secret without any option before it', () => {
  expect(listWords(planCheck('/opt/probe KP2PCM_MASKED 80'))?.[0]).toMatch(
    /^\/opt\/probe KP2PCM_SECRET_\w{8} 80$/,
  );
});

it.each([
  ['redis-cli -a Quince; true', 'redis-cli -a X; true'],
  ['mysqladmin -pQuince||false', 'mysqladmin -pX||false'],
  [String.raw`mysqladmin -p\\042Quince;Quince\\042>/dev/null`, 'mysqladmin -pX>/dev/null'],
])('the operators in the shell code %s are no part of its secret', (code, expected) => {
  const [words] = listWords(planCheck(`/bin/sh -c '${code}'`)) ?? [];
  expect(words?.replace(/KP2PCM_SECRET_\w{8}/, 'X')).toBe(`/bin/sh -c ${expected}`);
});

it('a marker in the path of a program is refused, because preflight must find that file', () => {
  expect(listDiagnosticCodes(translateNodes(pairWithCheck('/opt/KP2PCM_MASKED/probe')))).toContain('KP399');
});

it('a password in a tracked process is refused, and the advised copy is not', () => {
  const translateWith = (lines: string) =>
    translateNodes(
      renderVrrpPair({ lines: 'track_process {\np\n}', before: `vrrp_track_process p {\n${lines}\n}\n` }),
    );
  const refused = translateWith('process /opt/server --port 1 --password Quince1');
  expect([refused.plan, listDiagnosticCodes(refused).includes('KP399')]).toEqual([undefined, true]);
  expect(translateWith('process /opt/server --port 1 --password\nparam_match initial').plan).toBeDefined();
});

it('a password with hyphens is a secret in each command that repeats it', () => {
  const { plan } = planNodes(
    renderVrrpPair({
      lines: 'notify_master "/opt/a --token quince-tree-42"\nnotify_backup "/opt/b quince-tree-42"',
    }),
  );
  expect(JSON.stringify(plan)).not.toContain('quince');
});

it('a comparison does not show a secret that a stored plan has as the group of a script', () => {
  const { plan } = planNodes(renderVrrpPair({ lines: 'notify_master /opt/tell' }));
  const scripts = plan.scripts?.map((script) => ({ ...script, user: '--token', group: 'Quince1' }));
  const [before, after] = [{ ...plan, scripts }, plan].map((one) => ({
    plan: one,
    artefacts: emitArtefacts(one).filter(({ name }) => name === 'plan.json'),
  }));
  expect(JSON.stringify(before)).toContain('Quince1');
  expect(JSON.stringify(compareBundles(before, after))).not.toContain('Quince');
});

it('a marker outside of a command is refused', () => {
  const before = 'track_file f {\nfile /run/KP2PCM_MASKED\n}\n';
  expect(
    listDiagnosticCodes(translateNodes(renderVrrpPair({ before, lines: 'track_file {\nf\n}' }))),
  ).toContain('KP684');
});

it('an argument that the script uses as a password is a secret', () => {
  const files = createMemoryTree({
    'lb1/etc/keepalived/keepalived.conf': pairWithCheck('/opt/probe db1 Quince').lb1,
    'lb1/opt/probe': '#!/bin/sh\nmysqladmin -h "$1" -p"$2" ping\n',
  });
  const node = {
    name: 'lb1',
    path: 'lb1/etc/keepalived/keepalived.conf',
    named: true,
    absoluteIncludes: 'own-tree',
  } as const;
  const { plan } = translate({ nodes: [node], files, options: {} });
  expect(listWords(plan)?.[0]).toMatch(/^\/opt\/probe db1 KP2PCM_SECRET_\w{8}$/);
});

it('a node whose file was not given needs the secrets too', () => {
  const { plan } = translateSingleFile(pairWithCheck('mysqladmin -pQuince').lb1);
  expect(plan?.commandsWithSecrets?.map(({ isAssumed }) => isAssumed)).toEqual([undefined, true]);
});

it('a check that nothing tracks needs no secret on the nodes', () => {
  const { plan } = planNodes(
    renderVrrpPair({ before: 'vrrp_script c {\nscript "mysqladmin -pQuince"\n}\n' }),
  );
  expect(plan.commandsWithSecrets).toBeUndefined();
});

it('a placeholder stays with another host in the command, but not with another program', () => {
  const [first, otherHost, otherProgram] = [
    'mysql -h a -pQuince',
    'mysql -h b -pQuince',
    'mariadb -h a -pQuince',
  ].map((command) => planCheck(command).commandsWithSecrets?.[0]?.words.at(-1));
  expect([otherHost === first, otherProgram === first]).toEqual([true, false]);
});

it('an entry of `accepted` for the earlier warning causes no warning', () => {
  const { value: companion } = readCompanion(
    'accepted:\n  - message: KP385\n    reason: known\n',
    'kp2pcm.yaml',
  );
  if (!companion) throw new Error('kp2pcm.yaml is not valid');
  const list = (options: object) =>
    planNodes(pairWithCheck('mysqladmin -pQuince'), options).diagnostics.filter(
      ({ severity }) => severity !== 'note',
    );
  expect(list({ companion })).toEqual(list({}));
});

it.each(['Quince1', "Quince a'b&Quince", 'Quinceü\\Quince'])(
  'a comparison with a stored plan does not show its secret %s',
  (secret) => {
    const plan = planNodes({
      lb1: renderEveryKindOfCommand('x1', 150),
      lb2: renderEveryKindOfCommand('x1', 100),
    }).plan;
    const stored = insertSecret(plan, secret);
    const comparison = compareBundles(
      { plan: stored, artefacts: emitArtefacts(stored) },
      { plan, artefacts: emitArtefacts(plan) },
    );
    expect(JSON.stringify(stored)).toContain('Quince');
    expect(JSON.stringify(comparison)).not.toContain('Quince');
  },
);

/** Returns the plan as kp2pcm 1.0.0 made it, with the secret in the command of its check. */
function insertSecret({ commandsWithSecrets: _, ...plan }: Plan, secret: string): Plan {
  const command = joinAsShellWords(['/usr/bin/redis-cli', '-a', secret, 'ping']);
  return JSON.parse(JSON.stringify(plan), (_key, value) =>
    typeof value === 'string'
      ? value
          .replace(/^(command=)?\/usr\/bin\/redis-cli -a \w+ ping$/, (_whole, name = '') => name + command)
          .replace(/(misc_path "\S+ -a |\?token=)KP2PCM_SECRET_\w+/g, '$1Quince2')
      : value,
  );
}

it('the masking of files still finds a secret that only the expanded command shows', () => {
  const texts = new Map([
    ['lb1.conf', `$CLIENT=/usr/bin/redis-cli\n${pairWithCheck('$CLIENT -a quince ping').lb1}`],
  ]);
  const files = createMemoryTree(Object.fromEntries(texts));
  const { secrets } = createMasker(
    { nodes: [{ name: 'lb1', path: 'lb1.conf', named: true }], files, options: {} },
    texts,
  );
  expect(secrets.map(({ word }) => word)).toEqual(['quince']);
});

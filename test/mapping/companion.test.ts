import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { isStoredUnchangedInCib } from '../../src/mapping/carried-values.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translateNodes } from '../memory-tree.ts';
import { replaceMain } from '../script-loader.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const translateWithYaml = (companion: object, options: TranslateOptions = {}) =>
  translateNodes(renderVrrpPair(), { ...options, companion: parseCompanion(stringify(companion)) });

const listWarningAndErrorCodes = (companion: object, options?: TranslateOptions) =>
  translateWithYaml(companion, options)
    .diagnostics.filter(({ severity }) => severity !== 'note')
    .map(({ code }) => code);

const buildIpmiDevice = (nodes: unknown, more: object = {}, parameters: object = {}) => ({
  ...{ kind: 'ipmi', nodes, parameters: { ip: '10.0.0.9', ...parameters } },
  ...more,
});
const fencingForBothNodes = {
  fencing: { devices: { f1: buildIpmiDevice('lb1'), f2: buildIpmiDevice('lb2') } },
};
const disk = {
  services: { data: { follows: 'VI_1', filesystem: { device: '/dev/x', directory: '/d', type: 'ext4' } } },
};

const buildSharedFencingSettings = (kind: string) => ({
  fencing: { devices: { all: { kind, nodes: ['lb1', 'lb2'] } } },
});

const getPrimitiveById = (plan: ReturnType<typeof translateWithYaml>['plan'], id: string) => {
  const found = plan?.resources.find((candidate) => candidate.id === id);
  if (found?.kind !== 'primitive') throw new Error(`no ${id}`);
  return found;
};

describe('fencing and services in kp2pcm.yaml:', () => {
  it('with one device per node, fencing of the preferred node is delayed and no-quorum-policy is stop', () => {
    const { plan } = translateWithYaml(fencingForBothNodes);
    expect(plan?.cluster).toMatchObject({ fencing: 'devices', quorumPolicy: 'stop' });
    expect(getPrimitiveById(plan, 'f1').attributes).toEqual({
      ...{ lanplus: '1', ip: '10.0.0.9', pcmk_host_list: 'lb1', pcmk_delay_base: '5s' },
    });
    expect(getPrimitiveById(plan, 'f2').attributes).not.toHaveProperty('pcmk_delay_base');
  });

  it('no default fencing delay is added if a device sets its own delay', () => {
    const { plan } = translateWithYaml({
      fencing: { devices: { f1: buildIpmiDevice('lb1'), f2: buildIpmiDevice('lb2', { delay: '9s' }) } },
    });
    expect(getPrimitiveById(plan, 'f1').attributes).not.toHaveProperty('pcmk_delay_base');
    expect(getPrimitiveById(plan, 'f2').attributes['pcmk_delay_base']).toBe('9s');
  });

  it('one device for both nodes gets a random delay (pcmk_delay_max)', () => {
    const { plan } = translateWithYaml({
      fencing: { devices: { all: buildIpmiDevice({ lb1: 3, lb2: 'x' }) } },
    });
    expect(getPrimitiveById(plan, 'all').attributes).toMatchObject({
      pcmk_host_map: 'lb1:3;lb2:x',
      pcmk_delay_max: '5s',
    });
    expect(getPrimitiveById(plan, 'all').origin.why).toContain('waits for a random time up to 5s');
  });

  it.each([
    ['a node without a device', { fencing: { devices: { f1: buildIpmiDevice('lb1') } } }, ['KP361']],
    [
      'a device without a required parameter',
      { fencing: { devices: { f: { kind: 'ipmi', nodes: ['lb1', 'lb2'] } } } },
      ['KP362'],
    ],
    [
      'a device for an unknown node',
      { fencing: { devices: { f: buildIpmiDevice(['lb1', 'lb2', 'lb3']) } } },
      ['KP439'],
    ],
    [
      'a fencing level with an unknown device',
      { fencing: { ...fencingForBothNodes.fencing, levels: { lb1: ['f3'] } } },
      ['KP439'],
    ],
    [
      'a device with the name of an instance',
      { fencing: { devices: { VI_1: buildIpmiDevice(['lb1', 'lb2']) } } },
      ['KP440'],
    ],
    [
      'a service with the name of a link monitor',
      { services: { 'interface-eth0': { agent: 'systemd:x', follows: 'VI_1' } } },
      ['KP440'],
    ],
    ['a filesystem without fencing', disk, ['KP360']],
    ['a token of 300 ms with fencing', { ...fencingForBothNodes, cluster: { token: '300ms' } }, ['KP370']],
    ['a filesystem with an explicit "fencing: none"', { ...disk, fencing: 'none' }, []],
    ['a filesystem with fencing devices', { ...disk, ...fencingForBothNodes }, []],
    ['an Azure device without parameters', buildSharedFencingSettings('azure'), []],
    [
      'the quorum policy ignore with fencing',
      { ...fencingForBothNodes, cluster: { quorum: 'ignore' } },
      ['KP363'],
    ],
    [
      'a service that follows an unknown instance',
      { services: { s: { agent: 'systemd:x', follows: 'VI_2' } } },
      ['KP439'],
    ],
  ])('%s causes the warnings and errors $2', (_what, companion, expected) => {
    expect(listWarningAndErrorCodes(companion).sort()).toEqual(expected);
  });

  it('--fencing none overrides the fencing devices of the file', () => {
    const { plan } = translateWithYaml({ ...fencingForBothNodes, ...disk }, { fencing: 'none' });
    expect(plan?.cluster).toMatchObject({ fencing: 'none', quorumPolicy: 'ignore' });
    expect(plan?.resources.some(({ id }) => id === 'f1')).toBe(false);
  });
});

describe('the cluster settings in kp2pcm.yaml', () => {
  it('set the name, token, quorum policy and links, and command line options override them', () => {
    const file = {
      cluster: { name: 'web', token: '2s', quorum: 'freeze' },
      nodes: { lb1: { addresses: ['10.0.0.1', '10.1.0.1'] }, lb2: { addresses: ['10.0.0.2', '10.1.0.2'] } },
    };
    expect(translateWithYaml(file).plan?.cluster).toMatchObject({
      name: 'web',
      tokenMs: 2000,
      quorumPolicy: 'freeze',
    });
    expect(translateWithYaml(file).plan?.commands[1]?.argv.join(' ')).toContain(
      'lb1 addr=10.0.0.1 addr=10.1.0.1 lb2 addr=10.0.0.2',
    );
    const overriddenTranslation = translateWithYaml(file, { clusterName: 'other', quorum: 'stop' });
    expect(overriddenTranslation.plan?.cluster).toMatchObject({ name: 'other', quorumPolicy: 'stop' });
    expect(overriddenTranslation.diagnostics.filter(({ code }) => code === 'KP441')).toHaveLength(2);
  });
});

it('ha_cluster.yml installs the cloud agents for AWS fencing, but not for sbd', () => {
  const renderAnsibleVariables = (kind: string) =>
    emitTarget(translateWithYaml(buildSharedFencingSettings(kind)).plan as Plan, 'ha_cluster.yml').value;
  expect(renderAnsibleVariables('aws')).toContain('ha_cluster_install_cloud_agents: "true"');
  expect(renderAnsibleVariables('sbd')).not.toContain('install_cloud_agents');
});

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));

const renderScript = (plan: NonNullable<ReturnType<typeof translateWithYaml>['plan']>, name: 'migrate.sh') =>
  emitArtefacts(plan, [name])[0]?.text ?? '';

/** Runs `insert_secrets` from migrate.sh on the given CIB, and returns the CIB with the secrets filled in. */
function insertSecretsIntoCib(script: string, cib: string, env: Readonly<Record<string, string>>): string {
  writeFileSync(join(folder, 'cib.xml'), cib);
  const functions = replaceMain(script, '');
  // Write the script to a file, because it is too long to pass to `bash -c` as an argument.
  const file = join(folder, 'put-in.sh');
  writeFileSync(file, `${functions}read_plan\ninsert_secrets "$1" "$2"\n`);
  execFileSync('bash', ['--norc', file, join(folder, 'cib.xml'), join(folder, 'out.xml')], {
    env,
    stdio: 'pipe',
  });
  return readFileSync(join(folder, 'out.xml'), 'utf8');
}

describe('a fencing password from a file or an environment variable', () => {
  const settings = {
    fencing: {
      devices: {
        f1: buildIpmiDevice('lb1', {}, { password: { file: join(folder, 'pass word') } }),
        f2: buildIpmiDevice('lb2', {}, { passwd: { environment: 'SECOND' } }),
      },
    },
  };
  const { plan } = translateWithYaml(settings);
  if (!plan) throw new Error('no plan');
  const cib = emitTarget(plan, 'cib.xml').value ?? '';

  it('is inserted into the CIB unchanged by migrate.sh, or refused if the CIB cannot store it', async () => {
    const texts = fc
      .string({ minLength: 1, unit: fc.constantFrom(...'ab"\'&<>$`\\!*?[]{}%;|#~ \té@:=') })
      .filter((text) => text.trim() !== '');
    const script = renderScript(plan, 'migrate.sh');
    const escapeXmlAttribute = (text: string) =>
      text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
    await fc.assert(
      fc.property(texts, texts, (first, second) => {
        writeFileSync(join(folder, 'pass word'), `${first}\nsecond line\n`);
        const env = { SECOND: second, LC_ALL: 'C', PATH: process.env['PATH'] ?? '' };
        if (![first, second].every(isStoredUnchangedInCib)) {
          expect(() => insertSecretsIntoCib(script, cib, env)).toThrow(/cannot store the secret/);
          return;
        }
        const out = insertSecretsIntoCib(script, cib, env);
        const expectedCib = cib
          .replace('"@secret:f1:password@"', () => `"${escapeXmlAttribute(first)}"`)
          .replace('"@secret:f2:passwd@"', () => `"${escapeXmlAttribute(second)}"`);
        expect(out).toBe(expectedCib);
      }),
      { numRuns: 12 },
    );
  });

  it('is a placeholder in every generated file', () => {
    writeFileSync(join(folder, 'pass word'), 'hunter2\n');
    vi.stubEnv('SECOND', 'hunter2');
    onTestFinished(() => void vi.unstubAllEnvs());
    const files = emitArtefacts(translateWithYaml(settings).plan ?? plan);
    for (const { name, text } of files) expect(text, name).not.toContain('hunter2');
    // The secret is where the plan expects it: migrate.sh finds both copies when it runs.
    const env = { SECOND: 'hunter2', PATH: process.env['PATH'] ?? '' };
    expect(insertSecretsIntoCib(renderScript(plan, 'migrate.sh'), cib, env).match(/hunter2/g)).toHaveLength(
      2,
    );
    expect(getPrimitiveById(plan, 'f1').attributes['password']).toBe('@secret:f1:password@');
  });

  it('is checked in preflight, and migrate.sh fails if it is missing', () => {
    const script = renderScript(plan, 'migrate.sh');
    expect(script).toMatch(/^add_hook preflight check_secrets$/m);
    expect(() => insertSecretsIntoCib(script, '', { PATH: process.env['PATH'] ?? '' })).toThrow(
      / is missing or empty/,
    );
  });
});

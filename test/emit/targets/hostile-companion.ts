import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { readCompanion } from '../../../src/companion/companion.ts';
import type { Translation } from '../../../src/pipeline/input-and-result.ts';
import { translateNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { hostileTexts } from '../sample-plans.ts';

const specialCharacterText = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;:#-!={}%?*@|[]()~,+ \té日😀ax\u0001\u00a0\n'), { maxLength: 10 })
  .map((characters) => characters.join(''));
export const anyText = fc.oneof(
  { weight: 3, arbitrary: specialCharacterText },
  { weight: 1, arbitrary: fc.string({ unit: 'grapheme', maxLength: 12 }) },
  {
    weight: 2,
    arbitrary: fc.constantFrom(...hostileTexts, 'op', 'meta', 'a=b', '--force', 'clone', 'yes', '%n'),
  },
);

const serviceBase = { follows: 'VI_1' };
export const dummyService = { ...serviceBase, agent: 'ocf:heartbeat:Dummy' };
const disk = { device: '/dev/sdx', directory: '/srv', type: 'ext4' };
const share = { directory: '/srv/a', clients: '*' };

/**
 * The keys of kp2pcm.yaml whose value is copied into the cluster configuration. For each key, `buildService` returns a
 * service definition that has a given text as the value. `parameterLocation` names the resource parameter or meta
 * attribute that must then contain the text.
 */
export const yamlValueCases: Readonly<
  Record<
    string,
    {
      buildService(text: string): object;
      parameterLocation: readonly [id: string, list: 'attributes' | 'meta', name: string];
      prefix?: string;
    }
  >
> = {
  parameter: {
    buildService: (text) => ({ ...dummyService, parameters: { fake: text } }),
    parameterLocation: ['', 'attributes', 'fake'],
  },
  meta: {
    buildService: (text) => ({ ...dummyService, meta: { note: text } }),
    parameterLocation: ['', 'meta', 'note'],
  },
  device: {
    buildService: (text) => ({ ...serviceBase, filesystem: { ...disk, device: text } }),
    parameterLocation: ['', 'attributes', 'device'],
  },
  mountpoint: {
    buildService: (text) => ({ ...serviceBase, filesystem: { ...disk, directory: `/${text}` } }),
    parameterLocation: ['', 'attributes', 'directory'],
    prefix: '/',
  },
  type: {
    buildService: (text) => ({ ...serviceBase, filesystem: { ...disk, type: text } }),
    parameterLocation: ['', 'attributes', 'fstype'],
  },
  mountOptions: {
    buildService: (text) => ({ ...serviceBase, filesystem: { ...disk, options: text } }),
    parameterLocation: ['', 'attributes', 'options'],
  },
  clients: {
    buildService: (text) => ({ ...serviceBase, nfs: { exports: [{ ...share, clients: text }] } }),
    parameterLocation: ['-export-1', 'attributes', 'clientspec'],
  },
  exportOptions: {
    buildService: (text) => ({ ...serviceBase, nfs: { exports: [{ ...share, options: text }] } }),
    parameterLocation: ['-export-1', 'attributes', 'options'],
  },
  state: {
    buildService: (text) => ({ ...serviceBase, nfs: { state: `/${text}`, exports: [share] } }),
    parameterLocation: ['-server', 'attributes', 'nfs_shared_infodir'],
    prefix: '/',
  },
  nginx: {
    buildService: (text) => ({ ...serviceBase, nginx: { configuration: `/${text}` } }),
    parameterLocation: ['', 'attributes', 'configfile'],
    prefix: '/',
  },
  program: {
    buildService: (text) => ({ ...serviceBase, nginx: { program: `/${text}` } }),
    parameterLocation: ['', 'attributes', 'httpd'],
    prefix: '/',
  },
  status: {
    buildService: (text) => ({ ...serviceBase, nginx: { status: text } }),
    parameterLocation: ['', 'attributes', 'status10url'],
  },
};

/** Translates a sample two-node configuration with the given kp2pcm.yaml. Returns undefined if the YAML is invalid. */
export function translateWithCompanion(settings: object): Translation | undefined {
  const { value } = readCompanion(stringify(settings), 'kp2pcm.yaml');
  return value && translateNodes(renderVrrpPair(), { companion: value });
}

export const buildFenceDevice = (parameters: object, plug = 'x') => ({
  agent: 'fence_ipmilan',
  nodes: { lb1: plug, lb2: 'y' },
  parameters: { ip: '192.0.2.9', ...parameters },
});

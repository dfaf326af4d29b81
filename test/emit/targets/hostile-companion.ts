import fc from 'fast-check';
import { stringify } from 'yaml';
import { readCompanion } from '../../../src/companion/companion.ts';
import type { Translation } from '../../../src/translation.ts';
import { translateNodes } from '../../memory-tree.ts';
import { vrrpPair } from '../../vrrp-instance.ts';
import { hostileTexts } from '../sample-plans.ts';

const nasty = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;:#-!={}%?*@|[]()~,+ \té日😀ax\u0001\u00a0\n'), { maxLength: 10 })
  .map((characters) => characters.join(''));
export const anyText = fc.oneof(
  { weight: 3, arbitrary: nasty },
  { weight: 1, arbitrary: fc.string({ unit: 'grapheme', maxLength: 12 }) },
  {
    weight: 2,
    arbitrary: fc.constantFrom(...hostileTexts, 'op', 'meta', 'a=b', '--force', 'clone', 'yes', '%n'),
  },
);

const web = { follows: 'VI_1' };
export const dummy = { ...web, agent: 'ocf:heartbeat:Dummy' };
const disk = { device: '/dev/sdx', directory: '/srv', type: 'ext4' };
const share = { directory: '/srv/a', clients: '*' };

/**
 * The keys of kp2pcm.yaml whose value is copied into the cluster configuration. For each key, `buildService` returns a
 * service definition that has a given text as the value. `parameterLocation` names the resource parameter or meta
 * attribute that must then contain the text.
 */
export const places: Readonly<
  Record<
    string,
    {
      of(text: string): object;
      at: readonly [id: string, list: 'attributes' | 'meta', name: string];
      prefix?: string;
    }
  >
> = {
  parameter: { of: (text) => ({ ...dummy, parameters: { fake: text } }), at: ['', 'attributes', 'fake'] },
  meta: { of: (text) => ({ ...dummy, meta: { note: text } }), at: ['', 'meta', 'note'] },
  device: {
    of: (text) => ({ ...web, filesystem: { ...disk, device: text } }),
    at: ['', 'attributes', 'device'],
  },
  mountpoint: {
    of: (text) => ({ ...web, filesystem: { ...disk, directory: `/${text}` } }),
    at: ['', 'attributes', 'directory'],
    prefix: '/',
  },
  type: { of: (text) => ({ ...web, filesystem: { ...disk, type: text } }), at: ['', 'attributes', 'fstype'] },
  mountOptions: {
    of: (text) => ({ ...web, filesystem: { ...disk, options: text } }),
    at: ['', 'attributes', 'options'],
  },
  clients: {
    of: (text) => ({ ...web, nfs: { exports: [{ ...share, clients: text }] } }),
    at: ['-export-1', 'attributes', 'clientspec'],
  },
  exportOptions: {
    of: (text) => ({ ...web, nfs: { exports: [{ ...share, options: text }] } }),
    at: ['-export-1', 'attributes', 'options'],
  },
  state: {
    of: (text) => ({ ...web, nfs: { state: `/${text}`, exports: [share] } }),
    at: ['-server', 'attributes', 'nfs_shared_infodir'],
    prefix: '/',
  },
  nginx: {
    of: (text) => ({ ...web, nginx: { configuration: `/${text}` } }),
    at: ['', 'attributes', 'configfile'],
    prefix: '/',
  },
  program: {
    of: (text) => ({ ...web, nginx: { program: `/${text}` } }),
    at: ['', 'attributes', 'httpd'],
    prefix: '/',
  },
  status: { of: (text) => ({ ...web, nginx: { status: text } }), at: ['', 'attributes', 'status10url'] },
};

/** Translates a sample two-node configuration with the given kp2pcm.yaml. Returns undefined if the YAML is invalid. */
export function translateWithSettings(companion: object): Translation | undefined {
  const { value } = readCompanion(stringify(companion), 'kp2pcm.yaml');
  return value && translateNodes(vrrpPair(), { companion: value });
}

export const device = (parameters: object, plug = 'x') => ({
  agent: 'fence_ipmilan',
  nodes: { lb1: plug, lb2: 'y' },
  parameters: { ip: '192.0.2.9', ...parameters },
});

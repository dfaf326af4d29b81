import { expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const check = 'vrrp_script chk {\nscript "/usr/bin/chk"\nweight -60\n}\n';

it.each<[Release, string]>([
  ['1.4.5', 'add global_tracking to the vrrp_sync_group'],
  ['2.0.0', 'move the entry to the vrrp_sync_group'],
])('the advice for an ignored weight in a sync group member in Keepalived %s is "%s"', (release, help) => {
  const [one, two] = [1, 2].map((id) => renderVrrpInstance({ id, lines: 'track_script {\nchk\n}' }));
  const text = `${check}vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${one}${two}`;
  const { diagnostics } = translateNodes({ lb1: text, lb2: text }, { keepalived: release });
  const found = diagnostics.filter(({ code }) => code === 'KP117').map((diagnostic) => diagnostic.help);
  expect([...new Set(found)]).toEqual([help]);
});

it.each([
  ['vrrp_script', 'track_script', 'script /bin/chk\nweight -60'],
  ['track_file', 'track_file', 'file /run/chk\nweight 2'],
])(
  'the ignored weight of a %s in sync group members is reported once, unless the group tracks it too',
  (definition, list, lines) => {
    const tracked = `${list} {\nchk\n}\n`;
    const members = [1, 2].map((id) => renderVrrpInstance({ id, lines: tracked })).join('');
    const buildNodeConfig = (ofGroup: string) =>
      `${definition} chk {\n${lines}\n}\nvrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${ofGroup}}\n${members}`;
    const listFilesInWeightWarnings = (text: string) =>
      translateNodes({ lb1: text, lb2: text })
        .diagnostics.filter(({ code }) => code === 'KP117')
        .map(({ at, notes }) => [at, ...notes.map((note) => note.at)].map((place) => place?.file));
    expect(listFilesInWeightWarnings(buildNodeConfig(''))).toEqual([
      ['lb1.conf', 'lb1.conf', 'lb2.conf', 'lb2.conf'],
    ]);
    expect(listFilesInWeightWarnings(buildNodeConfig(tracked))).toEqual([]);
  },
);

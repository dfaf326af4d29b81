import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { decodeText, simulate } from '../../src/index.ts';
import { addFiles, type PageFile } from '../../src/page/file-set.ts';
import { formatCommandLine, translateFiles } from '../../src/page/translated.ts';
import { runCliOnFixture, translatedCases } from '../fixtures.ts';

/** The fixtures whose command line has no options and only names .conf files inside the fixture's directory. */
const fixturesWithoutOptions = translatedCases.filter(({ arguments: words }) =>
  words.every((word) => /^[^-=]+\.conf$/.test(word) && !word.includes('..')),
);

/** Reads the input files of a fixture in the form that the web page gets when a user drags them onto it. */
function readAsDroppedFiles(folder: string): PageFile[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(
      (path) => !/^(?:case\.md|options\.json|expected)/.test(path) && statSync(join(folder, path)).isFile(),
    )
    .sort()
    .map((path) => ({ path, content: decodeText(readFileSync(join(folder, path))) }));
}

describe('the web page produces the same plan as the command line', () => {
  it.each(fixturesWithoutOptions.map((fixture) => [fixture.name, fixture] as const))(
    'for the fixture %s',
    async (_, fixture) => {
      const files = addFiles([], readAsDroppedFiles(fixture.folder));
      const { translation } = translateFiles(files, {});
      const { stdout } = await runCliOnFixture(fixture, '--emit', 'plan');
      expect(translation.plan).toEqual(JSON.parse(stdout));
    },
  );
});

const instance = `vrrp_instance A {
  interface eth0
  virtual_router_id 1
  include /etc/keepalived/conf.d/*.conf
}
`;
const createPageFile = (path: string, text: string): PageFile => ({
  path,
  content: { kind: 'text', text },
});

it('the web page takes node names from copied directory trees, and resolves includes inside them', () => {
  const files = ['lb1', 'lb2'].flatMap((node, index) => [
    createPageFile(`copies/${node}/etc/keepalived/keepalived.conf`, instance),
    createPageFile(
      `copies/${node}/etc/keepalived/conf.d/a.conf`,
      `priority ${index + 10}\nvirtual_ipaddress {\n 192.0.2.1\n}\n`,
    ),
  ]);
  const translated = translateFiles(addFiles([], files), { quorum: 'stop' });
  expect(
    translated.translation.plan?.instances[0]?.nodes.map(({ node, priority }) => [node, priority]),
  ).toEqual([
    ['lb1', 10],
    ['lb2', 11],
  ]);
  expect(formatCommandLine(translated.words)).toBe(
    'kp2pcm -o migration --quorum=stop lb1=lb1/etc/keepalived/keepalived.conf lb2=lb2/etc/keepalived/keepalived.conf',
  );
});

it('the web page treats two files that are both named keepalived.conf as two nodes', () => {
  const text = instance.replace(/.*include.*/, '  virtual_ipaddress {\n    192.0.2.1\n  }');
  const first = addFiles([], [createPageFile('keepalived.conf', text)]);
  const both = addFiles(first, [createPageFile('keepalived.conf', text)]);
  expect(translateFiles(both, {}).translation.plan?.nodes.map(({ name }) => name)).toEqual([
    'node1',
    'node2',
  ]);
});

it('with a single file, the web page simulates a failover to the assumed peer', () => {
  const text = instance.replace(/.*include.*/, '  priority 150\n  virtual_ipaddress {\n    192.0.2.1\n  }');
  const { subject, missing } = translateFiles([createPageFile('lb1.conf', text)], {});
  expect(missing).toEqual(['node2']);
  const steps = subject && simulate(subject, [{ kind: 'dies', node: 'lb1' }]);
  expect(
    steps?.map(({ groups }) =>
      groups.map(({ keepalived, pacemaker }) => [keepalived.nodes, pacemaker.nodes]),
    ),
  ).toEqual([[[['lb1'], ['lb1']]], [[['node2'], ['node2']]]]);
});

import { describe, expect, test } from 'vitest';
import { listKeywordsWithPaths } from '../../grammar/directives/index.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { kp2pcm } = useTemporaryDirectory();

describe('kp2pcm explain with a keyword', () => {
  test('prints the syntax, meaning, range, default, releases and Pacemaker outcome', async () => {
    const { exitCode, stdout } = await kp2pcm(['explain', 'vrrp_instance/priority']);
    expect(stdout).toMatch(/^priority <UINT>\n {2}in vrrp_instance\n\nBase priority\. The highest /);
    expect(stdout).toMatch(/^ {2}Range {5}1\.\.255$/m);
    expect(stdout).toMatch(/^ {2}Default {3}100; 255 if state MASTER was given$/m);
    expect(stdout).toMatch(/^ {2}Repeated {2}the last one is used$/m);
    expect(stdout).toMatch(/^ {2}Releases {2}since 1\.2\.1 or before$/m);
    expect(stdout).toMatch(
      /^In Pacemaker: exact, equivalent, approximate or not-needed, depending on its use\n {2}The node with the highest priority /m,
    );
    expect(exitCode).toBe(0);
  });

  test('shows the keyword for every block that has it, or only for the block that is given', async () => {
    const listBlockNames = (text: string) => [...text.matchAll(/^ {2}in (\S+)$/gm)].map((match) => match[1]);
    expect(listBlockNames((await kp2pcm(['explain', 'user'])).stdout)).toEqual([
      'vrrp_script',
      'virtual_server/real_server/MISC_CHECK',
    ]);
    expect(listBlockNames((await kp2pcm(['explain', 'MISC_CHECK/user'])).stdout)).toEqual([
      'virtual_server/real_server/MISC_CHECK',
    ]);
  });

  test('lists the keywords of a block, and the options of a list entry', async () => {
    expect((await kp2pcm(['explain', 'vrrp_script'])).stdout).toMatch(/^Contains:\n {2}script interval /m);
    const { stdout } = await kp2pcm(['explain', 'virtual_ipaddress']);
    expect(stdout).toContain(
      'Each line: <ADDR>[/<PREFIX>] [OPTION]...\n  dev <IFNAME>: interface of the address; ',
    );
    expect((await kp2pcm(['explain', 'track_script'])).stdout).toMatch(/^ {2}Weights {3}-253\.\.253$/m);
  });

  test('explains an address option such as preferred_lft, and names the lists that accept it', async () => {
    const { stdout } = await kp2pcm(['explain', 'preferred_lft']);
    expect(stdout).toMatch(/^preferred_lft <UINT> \| forever\n {2}in a line of static_ipaddress, /);
  });

  test('names the current keyword for an alias, and the aliases of the current keyword', async () => {
    expect((await kp2pcm(['explain', 'lvs_sched'])).stdout).toMatch(/^ {2}Same as {3}lb_algo$/m);
    expect((await kp2pcm(['explain', 'lb_algo'])).stdout).toMatch(/^ {2}Aliases {3}lvs_sched$/m);
  });

  test.each([
    ['Priority', 'vrrp_instance/priority'],
    ['vrrp_script/wieght', 'vrrp_script/weight'],
    ['vrrp_script/priority', 'vrrp_instance/priority'],
    ['state_file_location', 'global_defs/state_dump_file'],
  ])('exits with 2 for %s, and suggests %s', async (word, suggestion) => {
    const { exitCode, stdout, stderr } = await kp2pcm(['explain', word]);
    expect(stderr).toContain(`did you mean ${suggestion}?`);
    expect([exitCode, stdout]).toEqual([2, '']);
  });

  test.each(['include', 'includem', '~SEQ', '~LST', '$NAME', '@id', '@^lb1'])(
    'says that %s is not a keyword, and refers to grammar/README.md',
    async (word) => {
      const { exitCode, stdout, stderr } = await kp2pcm(['explain', word]);
      expect(stderr).toMatch(/^error\[KP412\]: .* is not a keyword: [\s\S]*grammar\/README\.md/);
      expect([exitCode, stdout]).toEqual([2, '']);
    },
  );

  test('suggests -nodad for nodad, and explains it if it comes after --', async () => {
    const { exitCode, stderr } = await kp2pcm(['explain', 'nodad']);
    expect(stderr).toContain('did you mean -nodad? kp2pcm explain -- -nodad explains it');
    expect(exitCode).toBe(2);
    expect((await kp2pcm(['explain', '--', '-nodad'])).stdout).toMatch(/^-nodad\n {2}in a line of /);
  });

  test.each(['xyzzy', '', 'constructor', 'priority/', '/'])(
    'exits with 2 and KP412 for the unknown word %j',
    async (word) => {
      const { exitCode, stderr } = await kp2pcm(['explain', word]);
      expect(stderr).toMatch(/^error\[KP412\]: .*\n {3}help: /);
      expect(exitCode).toBe(2);
    },
  );

  test('explains every keyword in lines of at most 92 characters', async () => {
    for (const { path } of listKeywordsWithPaths()) {
      const { exitCode, stdout } = await kp2pcm(['explain', path.join('/')]);
      expect(exitCode, path.join('/')).toBe(0);
      for (const line of stdout.split('\n')) expect(line.length, line).toBeLessThan(93);
    }
  });
});

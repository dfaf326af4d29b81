import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { finalizeMigrationPlan } from '../../../src/emit/commands/finalize-plan.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { usePreloadedPcs } from '../../preloaded-pcs.ts';
import { requireTool } from '../../require-tool.ts';
import { samplePlans } from '../sample-plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-setup-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const { pair, IPv6: ipv6 } = samplePlans as Readonly<Record<string, Plan>>;

/**
 * Returns a copy of the plan with eight Corosync links, which is the maximum. The links alternate between IPv4 and
 * IPv6.
 */
function addEightCorosyncLinks({ format: _, planId: __, commands: ___, ...body }: Plan): Plan {
  const links = [1, 2, 3, 4, 5, 6, 7, 8];
  const getLinkAddress = (link: number, node: number) =>
    link % 2 ? `10.0.${link}.${node}` : `fd00:${link}::${node}`;
  return finalizeMigrationPlan({
    ...body,
    nodes: body.nodes.map((node, index) => ({
      ...node,
      addresses: links.map((link) => getLinkAddress(link, index + 1)),
    })),
  });
}

describe.skipIf(!requireTool('pcs'))('with the real pcs,', () => {
  usePreloadedPcs();

  it.each([
    ['IPv4', pair],
    ['IPv6', ipv6],
    ['eight links of both families', pair && addEightCorosyncLinks(pair)],
  ])('the "pcs cluster setup" of a plan writes its token and links into corosync.conf: %s', (name, plan) => {
    if (!plan) throw new Error('no such sample');
    const file = join(folder, name);
    const [, setup] = plan.commands.filter(({ step }) => step === 'cluster');
    const [program = '', ...words] = setup?.argv ?? [];
    expect(words.at(-1)).toBe('--enable');
    execFileSync(program, [...words.slice(0, -1), `--corosync_conf=${file}`], { stdio: 'pipe' });
    const text = readFileSync(file, 'utf8');
    expect(text).toMatch(/token: 1318/);
    expect(text).toMatch(/token_coefficient: 0/);
    for (const { addresses } of plan.nodes)
      for (const [link, address] of addresses.entries())
        expect(text).toContain(`ring${link}_addr: ${address}\n`);
  });

  const timers = ['link', 'ping_interval=200', 'ping_timeout=650', 'pong_count=1'];
  it.each([
    ['one link with host names', 1, []],
    ['two links without knet timers', 2, []],
    [
      'two links of which one has other knet timers',
      2,
      ['transport', 'knet', 'link', 'ping_interval=300', 'ping_timeout=900'],
    ],
  ])(
    'migrate.sh updates the links in corosync.conf to what pcs would write, starting from %s',
    (name, count, transport) => {
      const generateCorosyncConf = (
        kind: string,
        addresses: (node: number) => readonly string[],
        more: readonly string[],
      ) => {
        const file = join(folder, `${kind} ${name}`);
        const nodes = [1, 2].flatMap((node) => [`lb${node}`, ...addresses(node).map((one) => `addr=${one}`)]);
        const words = ['cluster', 'setup', 'web', ...nodes, ...more, '--force', `--corosync_conf=${file}`];
        execFileSync('pcs', words, { stdio: 'pipe' });
        return file;
      };
      const listLinkAddresses = (node: number) => [`192.0.2.${node}`, `198.51.100.${node}`].slice(0, count);
      const wanted = ['transport', 'knet', ...Array.from({ length: count }, () => timers).flat()];
      const expectedFile = generateCorosyncConf('right', listLinkAddresses, wanted);
      const file = generateCorosyncConf(
        'old',
        (node) => [`lb${node}`, ...listLinkAddresses(node).slice(1)],
        transport,
      );
      // Extract only the function under test from cluster.sh. Other code in that file would delete this machine's real
      // corosync.conf.
      const [text = ''] =
        /^node_write_corosync_link_settings\(\) \{[\s\S]*?^\}$/m.exec(
          readFileSync('templates/scripts/cluster/cluster.sh', 'utf8'),
        ) ?? [];
      const functionUnderTest = text.replace('file=/etc/corosync/corosync.conf', 'file=$FILE');
      expect(functionUnderTest).not.toMatch(/\/etc\//);
      const program = `. templates/scripts/base/state-files.sh\n${functionUnderTest}\nnode_write_corosync_link_settings "$@"`;
      const arguments_ = ['-euc', program, 'bash', 'lb1=192.0.2.1 lb2=192.0.2.2', ...timers.slice(1)];
      execFileSync('bash', arguments_, { env: { ...process.env, FILE: file }, stdio: 'pipe' });
      // Sort the lines in each section of corosync.conf before comparing, because their order does not matter.
      const readSortedConfigSections = (path: string) =>
        readFileSync(path, 'utf8')
          .replace(/ *cluster_uuid.*\n/, '')
          .split('}')
          .map((section) => section.split(/\s*\n\s*/).sort());
      // pcs has no option for the MTU or the log file.
      writeFileSync(
        expectedFile,
        readFileSync(expectedFile, 'utf8')
          .replace('totem {\n', '$&knet_mtu: 1200\n')
          .replace(/to_logfile: yes\n *logfile: .*/, 'to_logfile: no'),
      );
      expect(readSortedConfigSections(file)).toEqual(readSortedConfigSections(expectedFile));
    },
  );
});

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseFactLines } from '../../../src/collect/answers.ts';
import nodeFunctions from '../../../src/collect/node-functions.sh?raw';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { buildNodeFiles, judgeNodes, type Setup, trackScript } from '../../obstacles/judged-nodes.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { replaceMain, selectPartsOfPage } from '../../script-loader.ts';
import { type Files, runOnNodeWithJobs } from './node-with-jobs.ts';

const workplace = useTemporaryDirectory();
const job = '/etc/cron.daily/job';
const dropIn = '/etc/systemd/system/keepalived.service.d/local.conf';
const stop = 'systemctl stop keepalived';

function collectFacts(setup: Setup, files: Files, stubs = '') {
  const code = `set +euo pipefail\n${nodeFunctions}\n${stubs}\nnode_print_facts 2>/dev/null; true`;
  const {
    name: _,
    keepalived: __,
    ...facts
  } = parseFactLines(runOnNodeWithJobs(workplace, setup, files, code)).facts;
  return facts;
}

/** Collects and translates a pair with these files. `runPreflight` runs the search of its migrate.sh on one node. */
async function translatePair(files: Files, { setup = {} as Setup, accepted = '', stubs = '' } = {}) {
  const facts = collectFacts(setup, files, stubs);
  workplace.write(buildNodeFiles({ ...setup, facts: [facts, facts] }));
  if (accepted) workplace.write({ 'kp2pcm.yaml': `accepted: [{ message: ${accepted}, reason: settled }]\n` });
  const { stderr } = await workplace.kp2pcm(['-o', 'out', 'lb1', 'lb2']);
  const read = (name: string) => readFileSync(workplace.path('out', name), 'utf8');
  const script = replaceMain(
    read('migrate.sh') + selectPartsOfPage(read('migrate.sh'), read('kp2pcm-library.sh')),
    `${stubs}
    systemctl() { if [[ $1 != show ]]; then command systemctl --root=/ "$@"; fi; }
    query_nodes() { node_output=$("\${@:2}" | sed 's/^/lb1 /'); }
    problem() { echo "PROBLEM $*"; }
    changing=no; declare_needs; report_keepalived_controls`,
  );
  const runPreflight = (now = files) =>
    runOnNodeWithJobs(
      workplace,
      setup,
      { ...now, '/opt/migrate.sh': script },
      'KP_WORK_DIR=/run bash /opt/migrate.sh 2>&1',
    ).join('\n');
  return { stderr, report: read('MIGRATION.md'), runPreflight };
}

const listProblems = (output: string): string[] => output.match(/(?<=^PROBLEM lb1: )\S+/gm) ?? [];

describe.skipIf(!requireRoot('namespaces') || !['unshare', 'systemctl'].every(requireTool))(
  'the report and preflight',
  () => {
    it('name a job that asks Keepalived for the role, and stop nothing', async () => {
      const { report, runPreflight } = await translatePair({
        [job]: '# keepalived\n/opt/sync # keepalived',
        '/opt/sync': 'date\njournalctl -t Keepalived_vrrp -n 1 | grep MASTER && make sync',
      });
      for (const text of [report, runPreflight()]) {
        expect(text).toMatch(/^(?=.*Test for the VIP).*\/opt\/sync:2/m);
        expect(text).not.toMatch(/cron\.daily|PROBLEM|not migrate yet/);
      }
    });

    it('say that a search has not finished', async () => {
      const { report, runPreflight } = await translatePair(
        { [job]: stop },
        { stubs: 'timeout() { return 124; }' },
      );
      for (const text of [report, runPreflight()]) expect(text).toMatch(/search .*did not finish/);
    });

    it('offer standby to a job that stops Keepalived, and name the job only once', async () => {
      const { report, runPreflight } = await translatePair({ [job]: `${stop}\nreboot` });
      for (const text of [report, runPreflight()]) {
        expect(text).toMatch(/job:1 .*pcs node standby.*pcs node unstandby/);
        expect(text).not.toContain('name Keepalived');
      }
    });

    it('pass an accepted job with its start, but not a new line in it', async () => {
      const files = { [`${job} 2`]: `${stop}\nsystemctl start keepalived`, [job]: stop };
      const setup = { ...trackScript('/opt/run.sh'), script: `pidof nginx || ${stop}` };
      const { runPreflight } = await translatePair(files, { setup, accepted: 'KP730' });
      const output = runPreflight({ ...files, [job]: `${stop}${'\n'.repeat(9)}${stop}` });
      expect(output).toContain(`Warning: lb1: ${job} 2:2 restarts`);
      expect(listProblems(output)).toEqual([`${job}:10`]);
    });

    it('pass an accepted Restart=, and only the accepted unit of a line', async () => {
      const setup = { ...trackScript('/opt/run.sh'), script: 'pidof nginx || pkill keepalived' };
      const { runPreflight } = await translatePair(
        { [dropIn]: 'Restart=always\nBindsTo=squid.service named.service' },
        { setup, accepted: 'KP731, reason: settled }, { message: KP730, about: squid' },
      );
      expect(runPreflight().match(/^PROBLEM.*/gm)).toEqual([expect.stringContaining('named.service')]);
    });

    it('only warn of Requires= and PartOf=, for which an accepted KP730 still counts', async () => {
      const { stderr, report, runPreflight } = await translatePair(
        { [dropIn]: 'Requires=snmpd.service\nPartOf=docker.service' },
        { accepted: 'KP730, about: systemd stops Keepalived together with snmpd.service' },
      );
      expect(stderr.match(/warning\[KP73.*/g)).toEqual([expect.stringMatching(/KP736.*docker/)]);
      for (const text of [report, runPreflight()]) {
        expect(text).toMatch(/Only a requested stop.*only if the VIPs need this service/);
        expect(text).not.toMatch(/PROBLEM|failover is lost/);
      }
    });

    it.each([
      [-60, '', []],
      [-2, '', ['KP390']],
      [-60, 'nopreempt', ['KP390']],
    ])(
      'leave a dependency to its check with the weight %i and %j, which gets %j',
      (weight, line, expected) => {
        const { before, lines } = trackScript('pidof nginx', weight);
        const setup = { before, lines: [...lines, line] };
        const facts = collectFacts(setup, { [dropIn]: 'BindsTo=nginx.service' });
        const { diagnostics } = judgeNodes({ ...setup, facts: [facts, facts] });
        expect(diagnostics.map(({ code }) => code).filter((code) => /KP390|KP73/.test(code))).toEqual(
          expected,
        );
      },
    );

    it('doubt the account keepalived_script only if a node lacks it', () => {
      const { before, lines } = trackScript('/bin/true');
      const setup = { before: `global_defs {\nenable_script_security\n}\n${before}`, lines };
      const withAccount = collectFacts(setup, { '/etc/passwd': 'keepalived_script:x:900:900::/:/bin/false' });
      const warned = [withAccount, collectFacts(setup, {})].map((peer) =>
        judgeNodes({ ...setup, facts: [withAccount, peer] }).diagnostics.some(({ code }) => code === 'KP158'),
      );
      expect(warned).toEqual([false, true]);
    });
  },
);

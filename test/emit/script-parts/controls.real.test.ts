import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { parseFactLines } from '../../../src/collect/answers.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { planNodes } from '../../memory-tree.ts';
import { readAdvisedCheck } from '../../obstacles/advised-check.ts';
import { configuration, judgeNodes, type Setup, trackScript } from '../../obstacles/judged-nodes.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { type Files, runOnNodeWithJobs, search } from './node-with-jobs.ts';

const workplace = useTemporaryDirectory();

/** Leaves out the jobs that only name Keepalived, which job-findings.real.test.ts covers. */
const runOnNode = (setup: Setup, files: Files, code?: string, awk?: string): string[] =>
  runOnNodeWithJobs(workplace, setup, files, code, awk).filter((line) => !line.startsWith('mentions '));

function collectAndTranslate(setup: Setup, files: Files) {
  const { controls } = parseFactLines(runOnNode(setup, files).map((line) => `control ${line}`)).facts;
  const { verdict, diagnostics } = judgeNodes({ ...setup, facts: [{ controls }, { controls }] });
  return { verdict, messages: diagnostics.filter(({ code }) => /^KP73[012]/.test(code)) };
}

const stop = 'pidof nginx || systemctl stop keepalived';
const units = '/etc/systemd/system';
const dropIn = `${units}/keepalived.service.d/local.conf`;

describe.skipIf(!requireRoot('namespaces') || !['unshare', 'systemctl'].every(requireTool))(
  'the search for what controls Keepalived',
  () => {
    const stopping = [
      stop,
      'mysql -pSesame -e "select 1" && systemctl start nginx || /etc/init.d/keepalived stop',
      'pidof keepalived >/dev/null && sudo service keepalived stop\r',
      'UNIT="keepalived"\nsystemctl stop "${UNIT}.service"',
      'PID=$(cat /run/keepalived.pid)\nkill $PID',
      'kill -9 "$(pidof keepalived)"',
      "ps ax | grep [k]eepalived | awk '{print $1}' | xargs kill",
      "su -c 'date; pkill keepalived'",
      'for unit in nginx keepalived; do\nsystemctl disable --now $unit; done',
      'subprocess.run(["systemctl", "stop", "keepalived"])',
      'os.system("killall keepalived")',
      'SVC=keepalived # unit\nsystemctl stop $SVC',
      'SVC="${SVC:-keepalived}"\nsystemctl stop "$SVC"',
      'if pidof nginx; then action=start; else action=stop; fi\nsystemctl $action keepalived',
    ];
    const harmless = [
      `# ${stop}`,
      'restic backup /opt/by-hand; kill -hup $(cat /run/keepalived.pid)',
      'echo "To fix it, run:\nsystemctl stop keepalived\n" | mail root',
      'systemctl reload keepalived; pkill -HUP keepalived; killall -0 keepalived',
      'kill -s $(keepalived --signum=DATA) $(cat /run/keepalived.pid)',
      'systemctl is-active keepalived || alert "down; run systemctl start keepalived"',
      'pidof /usr/sbin/keepalived || echo systemctl restart keepalived | mail root',
      'cat <<END\nsystemctl stop keepalived\nEND',
      '[ -x /opt/by-hand ] && cp -a /opt/by-hand /etc/keepalived /backup',
      'tar czf /backup/ha.tgz \\\n/opt/by-hand /usr/sbin/keepalived',
      '/usr/sbin/keepalived -t; systemctl stop keepalived-exporter',
      'ps ax | grep nginx | grep -v keepalived | xargs kill',
    ];

    it.for(['mawk', 'gawk'])('tells stops from other commands, with %s', (awk, { skip }) => {
      if (spawnSync(awk, ['BEGIN {}']).status !== 0) skip();
      const jobs = [...stopping, ...harmless].map((text, at) => [`/etc/cron.hourly/job${at + 10}`, text]);
      expect(runOnNode({}, { ...Object.fromEntries(jobs), '/opt/by-hand': stop }, search, awk)).toEqual(
        stopping.map((text, at) => `job - /etc/cron.hourly/job${at + 10}:${text.split('\n').length}`),
      );
    });

    it('reads each kind of job, and the scripts that it calls', () => {
      const called = ['boot', 'cron', 'loop', 'monit', 'sourced', 'supervised', 'timed'];
      const files = {
        ...Object.fromEntries([...called, 'unused'].map((name) => [`/opt/${name}`, stop])),
        '/opt/loop': `while sleep 60; do ${stop}; done`,
        '/var/spool/cron/crontabs/root': '*/5 * * * * cd /opt && flock -n /run/lock ./cron >/dev/null 2>&1',
        '/etc/cron.daily/guard': 'HERE=$(cd "$(dirname "$0")" && pwd)\nLIB=/opt\n. "$LIB/sourced"',
        '/etc/rc.local': 'nohup /opt/boot &\n/usr/sbin/keepalived -D',
        '/etc/monit/conf.d/web':
          'check host web with address localhost\nif failed port 80 then exec "/opt/monit now"',
        '/etc/monit/conf.d/vip':
          'check process vip\nstop program = "/bin/systemctl stop keepalived"\ndepends on web',
        '/etc/supervisord.d/guard.ini': '[program:guard]\ncommand=/bin/sh /opt/supervised',
        [`${units}/timed.service`]: '[Service]\nExecStart=-/opt/timed',
        [`${units}/off.service`]: '[Service]\nExecStart=/opt/unused\n[Install]\nWantedBy=multi-user.target',
      };
      expect(
        runOnNode({}, files, `(cd /opt; exec sh loop) & until pidof -q sleep; do :; done; ${search}`),
      ).toEqual([
        'boots - /etc/rc.local:2',
        'job - /etc/monit/conf.d/vip:2',
        ...called.map((name) => `job - /opt/${name}:1`),
      ]);
    });

    it('finds scripts through directories, and passes over the files that monit watches', () => {
      const called = ['bin/guard', 'helper', 'parts/guard', 'unit.sh'];
      const files = {
        ...Object.fromEntries(called.map((name) => [`/opt/${name}`, stop])),
        '/etc/crontab': 'PATH=/opt/bin:/bin\n@daily root guard; /opt/caller; run-parts /opt/parts',
        '/opt/caller': 'DIR="$( cd "$( dirname "$(readlink -f "$0")" )" && pwd )"\n"$DIR/helper"',
        [`${units}/guard.service`]: '[Service]\nExecStart=/bin/sh unit.sh\nWorkingDirectory=/opt',
        '/etc/monitrc': 'stop program = "/etc/init.d/keepalived stop"\ndepends on keepalived_bin',
      };
      expect(runOnNode({}, files)).toEqual(called.map((name) => `job - /opt/${name}:1`));
    });

    it.each([
      ['weight 2', 'c', 0],
      ['', 'c weight 2', 0],
      ['', 'other', 1],
    ])('with BindsTo= and a check with %j, tracked with %j, has %i findings', (own, tracked, count) => {
      const text = `vrrp_script c {\nscript "pidof nginx"\n${own}\n}\ntrack_script {\n${tracked}\n}`;
      expect(runOnNode({}, { [configuration]: text, [dropIn]: 'BindsTo=nginx.service' })).toHaveLength(count);
    });

    it.each([
      ['job', 'pidof keepalived || exit 0\nif ! pidof nginx; then\nsystemctl restart keepalived; fi'],
      ['job', '/etc/keepalived/check.sh || systemctl restart keepalived'],
      ['job', 'pidof nginx && exit\nsystemctl restart keepalived'],
      ['revives', 'pidof keepalived\nif [ $? != 0 ]; then systemctl restart keepalived; fi'],
      ['revives', 'systemctl reload keepalived || systemctl restart keepalived'],
      ['revives', 'systemctl stop keepalived\ntar cf /backup /etc\nsystemctl start keepalived'],
    ])('with nopreempt, gives the kind %s to %j', (kind, text) => {
      expect(runOnNode({ lines: ['nopreempt'] }, { '/etc/cron.daily/job': text })).toEqual([
        `${kind} - /etc/cron.daily/job:${text.split('\n').length}`,
      ]);
    });

    it('finds nothing in the scripts of kp2pcm, or in a usual unit of Keepalived', () => {
      const scripts = renderMigrationScripts(planNodes(renderVrrpPair()).plan);
      const files = {
        ...Object.fromEntries(scripts.map(({ name, text }) => [`/opt/${name}`, text])),
        '/etc/crontab': scripts.map(({ name }) => `@daily root bash /opt/${name}`).join('\n'),
        [dropIn]:
          'Requires=network-online.target NetworkManager.service\nRestart=always\nExecStop=/bin/pkill keepalived',
      };
      expect(runOnNodeWithJobs(workplace, { ...trackScript('/opt/run.sh'), script: stop }, files)).toEqual(
        [],
      );
    });

    it.each([
      ['Restart=on-failure', 'pkill keepalived', 0],
      ['Restart=on-failure', 'pkill -9 keepalived', 1],
      ['Restart=always\nRestart=no', 'pkill keepalived', 0],
    ])('with %j and a check that runs %j, has %i findings', (settings, script, count) => {
      expect(runOnNode({ ...trackScript('/opt/run.sh'), script }, { [dropIn]: settings })).toHaveLength(
        count,
      );
    });

    it('finds a stop in a notify command, and a restart that moves the VIPs because of nopreempt', () => {
      const lines = [
        'nopreempt',
        'notify_fault "/bin/systemctl stop keepalived"',
        'notify_stop "/bin/pkill keepalived"',
      ];
      const crontab = ['nginx', 'keepalived'].map(
        (name) => `* * * * * root pidof ${name} || systemctl restart keepalived`,
      );
      expect(runOnNode({ lines }, { '/etc/crontab': crontab.join('\n') })).toEqual([
        'job - /etc/crontab:1',
        expect.stringContaining(`notify - ${configuration}:`),
        'revives - /etc/crontab:2',
      ]);
    });

    it.each([
      ['job', { '/etc/cron.d/guard': `* * * * * root ${stop}` }],
      ['bound', { [dropIn]: 'BindsTo=nginx.service' }],
    ])('reports the failover of the kind %s as lost, until the printed check is there', (kind, files) => {
      const { verdict, messages } = collectAndTranslate({}, files);
      expect(verdict.text).toBe('do not migrate yet: a failover is lost');
      expect(messages).toMatchObject([
        { detail: expect.stringContaining(`${Object.keys(files)[0]}:1 on lb1 and lb2`) },
      ]);
      const help = messages[0]?.help ?? '';
      const [onNode = ''] = runOnNode(
        {},
        files,
        `node_describe_keepalived_controls keepalived.service ${kind}`,
      );
      const check = readAdvisedCheck(help, 'nginx');
      expect(readAdvisedCheck(onNode.replaceAll('\\n', '\n'), 'nginx')).toEqual(check);
      expect(collectAndTranslate(check, help.includes('remove the job') ? {} : files).verdict.risks).toEqual(
        [],
      );
    });

    it.each([{ [dropIn]: 'Restart=always' }, { '/etc/crontab': '* * * * * root service keepalived start' }])(
      'reports the return by %j as lost, until the check fails instead',
      (files) => {
        const translateWith = (command = '', jobs: Files = files) =>
          collectAndTranslate({ ...trackScript('/opt/run.sh'), script: `pidof nginx || ${command}` }, jobs);
        const { verdict, messages } = translateWith('pkill keepalived');
        expect(verdict.text).toBe('do not migrate yet: a node no longer returns by itself');
        const help = messages[0]?.help ?? '';
        const advised = /fail with (.*) in place of the stop/.exec(help)?.[1];
        expect(advised).toBe('exit 1');
        expect(translateWith(advised, help.includes('remove the job') ? {} : files).verdict.risks).toEqual(
          [],
        );
      },
    );
  },
);

import { expect, it } from 'vitest';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { renderText } from '../../src/diff/render.ts';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const translateWithTrackScript = (command: string) =>
  translateNodes(
    renderVrrpPair({ lines: 'track_script {\nc\n}', before: `vrrp_script c {\nscript "${command}"\n}\n` }),
  );

function planTrackScript(command: string): Plan {
  const { plan } = translateWithTrackScript(command);
  if (!plan) throw new Error(`no plan for ${command}`);
  return plan;
}

const renderDiff = (before: Plan, after: Plan): string =>
  renderText(compareBundles({ plan: before, artefacts: [] }, { plan: after, artefacts: [] }));
const withoutPassword = planTrackScript('/opt/alive');

it.each([
  '/usr/bin/redis-cli -h 127.0.0.1 -a Geheim-1 ping',
  "/usr/bin/mysqladmin -uroot -p'Geheim-1' ping",
  'mysql -u admin -pGeheim-1 -P 6032 -e status',
  'curl -s -u admin:Geheim-1 http://127.0.0.1/',
  'curl http://admin:Geheim-1@127.0.0.1/',
  "curl -H 'X-Vault-Token: Geheim-1' http://127.0.0.1/",
  'env PGPASSWORD=Geheim-1 psql -c status',
  "/opt/check.py --rabbitmq-user='logs' --rabbitmq-pass='Geheim-1'",
  '/usr/bin/clustercheck monitor Geheim-1 0',
  'sshpass -p Geheim-1 ssh lb2 true',
  'sshpass -p Geheim-1 ssh -p 2222 lb2 true',
  'mysqladmin -p@Geheim ping',
  'mysqladmin -p*Geheim ping',
  'mysqladmin -p/Geheim ping',
  'mysqladmin -pa;Geheim ping',
  'mysqladmin -püGeheim ping',
  "mysqladmin -p'a Geheim' ping",
  "mysqladmin '-pa Geheim' ping",
  "mysqladmin -pa'b Geheim'Geheim ping",
  "mysqladmin --password='a Geheim' ping",
  'redis-cli -a @Geheim ping',
  "env 'PGPASSWORD=a Geheim' psql",
  "curl -u 'admin:a Geheim' http://127.0.0.1/",
  'curl -u admin:Geheim --proxy-user squid:Geheim http://127.0.0.1/',
  'curl -U squid:Geheim --user admin:Geheim http://127.0.0.1/',
  'curl http://admin:a@Geheim@127.0.0.1/',
  "/bin/sh -c 'mysqladmin -pGeheim ping | grep alive'",
  // The pipe causes a second diagnostic, which suggests a corrected line. That line must hide the password too.
  '/usr/bin/redis-cli -a Geheim-1 ping | grep PONG',
])(
  'a password in a track script is reported once and is hidden in messages, report and diff: %s',
  (command) => {
    const { diagnostics, sources } = translateWithTrackScript(command);
    const found = diagnostics.filter(({ code }) => code === 'KP385');
    expect(found).toMatchObject([
      { at: { file: 'lb1.conf', line: 2 }, notes: [{ at: { file: 'lb2.conf' } }] },
    ]);
    expect(JSON.stringify([diagnostics, sources])).not.toContain('Geheim');
    const plan = planTrackScript(command);
    expect(JSON.stringify(plan) + renderReportAndRunbook(plan).report.text).not.toContain('Geheim');
    expect(renderDiff(withoutPassword, plan) + renderDiff(plan, withoutPassword)).not.toContain('Geheim');
  },
);

it.each([
  ["mysqladmin -p'a Geheim' ping", 'mysqladmin -p******** ping'],
  ["mysqladmin -p'$Geheim' ping", 'mysqladmin -p******** ping'],
  ["/bin/sh -c 'PGPASSWORD=Geheim psql -l'", "/bin/sh -c 'PGPASSWORD=******** psql -l'"],
])('the rest of the command %s stays readable', (command, shown) => {
  expect(renderDiff(withoutPassword, planTrackScript(command))).toContain(`now checks ${shown} `);
});

it('a variable that holds the password of a command is hidden in its definition, and no other variable is', () => {
  const before = '$PW=Geheim\n$HOST=db1\nvrrp_script c {\nscript "mysqladmin -h $HOST -p$PW ping"\n}\n';
  const { sources } = translateNodes(renderVrrpPair({ lines: 'track_script {\nc\n}', before }));
  expect(sources[0]?.lines.slice(0, 2)).toEqual(['$PW=********', '$HOST=db1']);
});

it('diff hides a password that Keepalived takes for a group, because the command has no quotes', () => {
  const { plan } = planNodes(renderVrrpPair({ lines: 'notify_master /usr/bin/mysql -uroot -pGeheim' }));
  expect(JSON.stringify(plan)).not.toContain('Geheim');
  expect(renderDiff(withoutPassword, plan)).not.toContain('Geheim');
});

it.each([
  'mysql --defaults-extra-file=/root/my.cnf -P6032 -e status',
  '/usr/bin/mysqladmin ping -h localhost',
  '/opt/check_pass.sh 3306',
  '/opt/check --password-file /root/password --passive yes',
  'curl -o /dev/null -w %{http_code} http://127.0.0.1:80/',
  '/usr/bin/clustercheck',
  'curl --data-urlencode token=@/root/token http://127.0.0.1/',
  'nc -z -w 2 127.0.0.1 80',
])('a track script without a password gets no password warning: %s', (command) => {
  expect(translateWithTrackScript(command).diagnostics.filter(({ code }) => code === 'KP385')).toEqual([]);
});

it('diff reports a change of an argument that it hides', () => {
  const text = renderDiff(planTrackScript('/opt/probe Geheim1'), planTrackScript('/opt/probe Geheim2'));
  expect(text).toContain('has other arguments');
  expect(text).not.toContain('Geheim');
});

it('no message repeats an argument that looks like a variable of a shell', () => {
  const { diagnostics } = translateWithTrackScript('/opt/probe a$Geheim');
  expect(diagnostics.find(({ code }) => code === 'KP162')?.summary).toMatch(/^'\$' needs a shell/);
  expect(JSON.stringify(diagnostics)).not.toContain('Geheim');
});

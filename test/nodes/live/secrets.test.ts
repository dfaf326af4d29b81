// The checks and the notify script of this pair work only with their passwords.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  copyOutputToNode,
  generateOutputFiles,
  requireExitStatus,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { getSetupWithSecrets, passwordStart } from './archived/setup-with-secrets.ts';

const nodes = ['lb1', 'lb2'];
const vip = '192.0.2.61';

/** The script prints its arguments, and compares them with /etc/expected-NAME. A notify call is recorded. */
const logIn = `#!/bin/sh
echo "called with $*"
case $2 in --password) given=$3 ;; *) given=\${2#--token=} ;; esac
if [ "$given" != "$(cat /etc/expected-$1)" ] || [ -e /run/bad-$1 ]; then exit 1; fi
if [ "$3" = INSTANCE ]; then echo "$5" >>/run/notified; fi
`;

let cluster: LiveCluster;

async function runWithoutLoss(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<string> {
  let output = '';
  const pings = await pingDuring(cluster, script, [vip], async () => {
    const result = await runScriptInDirectory(cluster, 'lb1', folder, script);
    requireExitStatus(0, result);
    output = result.stdout;
  });
  expect.soft(pings.map(summarizePings)).toEqual([buildNoLossSummary(vip, 'lb1')]);
  return output;
}

/** The backup has each keepalived.conf, and the last output of a check has what the check has printed. */
async function expectNoPasswordIn(places: string): Promise<void> {
  const search = `cibadmin -Q >/root/new-cib.xml; journalctl -t kp2pcm >/root/new-journal
    grep -rls ${passwordStart} --exclude-dir=backup --exclude-dir=secrets --exclude='*.failure' --exclude='*.output' \\
      /root/new* /var/lib/kp2pcm /run/resource-agents ${places} || true`;
  for (const node of nodes) expect.soft(await cluster.run(node, search), node).toBe('');
}

async function failOverAndBack(): Promise<void> {
  await cluster.run('lb1', 'touch /run/bad-db');
  await waitForVipOnNode(cluster, vip, 'lb2');
  await waitUntil('lb2 is notified', 30, async () =>
    /MASTER/.test(await cluster.run('lb2', 'cat /run/notified')),
  );
  const { stdout } = await cluster.tryRun('lb1', 'bash /root/new/check.sh 2>&1');
  expect.soft(stdout).not.toContain(passwordStart);
  const [, command = 'false'] = /run there: journalctl -t kp2pcm; (.*)/.exec(stdout) ?? [];
  expect.soft(await cluster.run('lb1', command)).toContain('called with db');
  await cluster.run('lb1', 'rm /run/bad-db');
  await waitForVipOnNode(cluster, vip, 'lb1');
  await cluster.run('lb1', 'crm_resource --wait');
}

const editFileOnLb2 = (from: string, to: string) =>
  cluster.run('lb2', `sed -i s/${from}/${to}/ /etc/keepalived/keepalived.conf`);

describe.skipIf(!canRunClusterTests())('a pair with passwords in its commands', () => {
  beforeAll(async () => {
    cluster = await LiveCluster.boot(`secrets-${process.pid}`, nodes);
    for (const node of nodes) {
      await cluster.writeFile(node, '/opt/log-in', logIn, '755');
      await cluster.writeFile(node, '/etc/expected-db', `${passwordStart} &$1<`, '644');
      await cluster.writeFile(node, '/etc/expected-own', `${passwordStart}-${node}`, '644');
    }
    await startKeepalived(cluster, getSetupWithSecrets);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(getSetupWithSecrets, nodes), '/root/new');
  });
  afterAll(() => cluster?.destroy());

  it('is migrated and fails over, and no log or file has a password', async () => {
    expect(await runWithoutLoss('/root/new', 'migrate.sh')).not.toContain(passwordStart);
    await cluster.runOnAll(': >/run/notified');
    await failOverAndBack();
    await cluster.runOnAll('journalctl >/root/new-whole-journal');
    await expectNoPasswordIn('/var/log /var/lib/pacemaker');
    expect(await cluster.tryRun('lb2', `grep -r ${passwordStart}-lb1 /var/lib/kp2pcm/secrets`)).toMatchObject(
      { status: 1 },
    );
  });

  it('loses its stored passwords in the rollback', async () => {
    await runWithoutLoss('/root/new', 'rollback.sh');
    await cluster.runOnAll('test ! -e /var/lib/kp2pcm/secrets');
  });

  it('is not updated from 1.0.0 while a node has another password than the cluster', async () => {
    const archive = readFileSync(new URL('archived/1.0.0-secrets.tar.gz', import.meta.url), 'base64');
    await cluster.run(
      'lb1',
      'mkdir /root/old; base64 -d | tar -C /root/old -xz; echo password >/root/old/password',
      archive,
    );
    await runWithoutLoss('/root/old', 'migrate.sh');
    await editFileOnLb2(`${passwordStart}-lb2`, `${passwordStart}-outdated`);
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', '/root/new', 'migrate.sh');
    await editFileOnLb2(`${passwordStart}-outdated`, `${passwordStart}-lb2`);
    expect(stdout).toContain(
      "lb2: keepalived.conf has a password for 'vrrp_instance WEB > notify' that the cluster",
    );
    expect(stdout).toContain('lb2: check-own succeeds in the cluster, but fails with the password');
    expect(status).toBe(1);
  });

  it('is updated from 1.0.0 without a notify call, and then has no password in its CIB or state', async () => {
    await cluster.runOnAll(': >/run/notified');
    const output = await runWithoutLoss('/root/new', 'migrate.sh');
    expect.soft(output).not.toContain(passwordStart);
    for (const node of nodes) expect.soft(await cluster.run(node, 'cat /run/notified'), output).toBe('');
    await cluster.runOnAll('rm -f /root/new-whole-journal');
    await expectNoPasswordIn('');
    await failOverAndBack();
  });

  it('reports a missing password, and restores it while the file of another node lacks the commands', async () => {
    await cluster.run('lb2', 'rm -r /var/lib/kp2pcm/secrets');
    const { stdout } = await cluster.tryRun('lb1', 'bash /root/new/check.sh 2>&1');
    expect.soft(stdout).toContain('on lb2 is missing, so a command lacks its password');
    await cluster.run('lb1', 'sed -i.good /log-in/d /etc/keepalived/keepalived.conf');
    await runWithoutLoss('/root/new', 'migrate.sh');
    await cluster.run('lb1', 'mv /etc/keepalived/keepalived.conf.good /etc/keepalived/keepalived.conf');
    await runWithoutLoss('/root/new', 'rollback.sh');
  });
});

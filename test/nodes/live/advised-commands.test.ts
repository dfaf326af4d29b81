// Damages a cluster in one way after another, and runs what check.sh advises. Afterwards, the client must reach the
// VIPs, the notify scripts must have the right roles, and check.sh must pass. docs/design/proofs.md lists the commands.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { followAdvice } from '../gate/advice.ts';
import { forms } from '../gate/forms.ts';
import { judgeServer } from '../gate/judge.ts';
import { bootMigratedPair, listLastingFaults } from '../gate/migrated-pair.ts';
import type { Pair } from '../gate/pair.ts';
import { requireExitStatus } from '../harness/bundle.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const vip = 'vip-192.0.2.50';
const onHolder = `ssh "$(crm_resource --locate --quiet --resource ${vip})"`;

/** Each row has the finding, and the command on lb1 that causes it. */
const faultsOfForm: Record<string, [RegExp, string][]> = {
  quorum: [
    [/lb2 is on standby/, 'pcs node standby lb2'],
    [/lb2 is in maintenance mode/, 'pcs node maintenance lb2'],
    [/the cluster is in maintenance mode/, 'pcs property set maintenance-mode=true'],
    [/the cluster is not running on lb1/, 'pcs cluster stop'],
    [/has lost its own address/, 'attrd_updater --name standby --update yes'],
    [/without its own address/, 'systemctl stop kp2pcm-own-address'],
    [/actions have failed/, `${onHolder} ip address del 192.0.2.51/24 dev eth0`],
    [/a manual move still/, 'crm_resource --ban --resource WEB --node lb2'],
    [/until .* a manual move/, 'crm_resource --ban --resource WEB --node lb2 --lifetime PT1H'],
    [/not from the plan/, 'pcs constraint location WEB avoids lb2'],
    [/Keepalived would start/, 'systemctl unmask keepalived; systemctl enable keepalived'],
    [/starts when lb1 boots\./, 'pcs cluster disable'],
    [/enable_script_security turns/, 'chown nobody /etc/keepalived/role.sh'],
    [/corosync-qdevice is stopped/, 'systemctl stop corosync-qdevice'],
    [/corosync-qnetd does not answer/, 'ssh lb3 systemctl stop corosync-qnetd'],
    [/would boot without the vote/, 'systemctl disable corosync-qdevice'],
    [/no-quorum-policy is ignore/, 'pcs property set no-quorum-policy=ignore'],
    [/the resource route-.* is missing/, 'pcs resource delete route-198.51.100.0-24'],
    [/no longer mandatory/, `cibadmin --modify -X '<rule id="WEB-interface-eth1-rule" score="-5"/>'`],
    [/has interface=lo/, 'pcs resource update interface-eth1 interface=lo'],
  ],
  'two-links': [
    [/the constraint .* is missing/, 'pcs constraint delete VI_1-check-check_web'],
    [/the preference of VI_1/, 'pcs constraint delete location-VI_1-lb2-1100'],
    [/the scores of VI_1 were changed/, 'pcs resource meta VI_1 resource-stickiness=500'],
    [/the old address is still in/, `pcs resource update ${vip} ip=192.0.2.59`],
    [/a monitor of/, `pcs resource update ${vip} op monitor interval=10s enabled=false`],
    [/has lost on-fail/, `pcs resource update ${vip} op start timeout=30s`],
    [/the parameter rules/, 'pcs resource update notify-VI_1 rules='],
  ],
};

const patience = { timeout: 60_000, interval: 1000 };

describe.skipIf(!canRunClusterTests()).each(['quorum', 'two-links'])(
  'the advice of check.sh in the form %s',
  (name) => {
    let pair: Pair;
    beforeAll(async () => {
      pair = await bootMigratedPair(forms[name]);
    });
    afterAll(() => pair?.cluster.destroy());

    /** The last output of check.sh. */
    const getFindings = () => pair.output.map(({ text }) => text).join('');

    async function cause(finding, command) {
      await pair.cluster.run('lb1', command);
      await expect
        .poll(() => pair.runStoredScript('lb1', 'check.sh').then(getFindings), patience)
        .toMatch(finding);
    }

    async function expectRepair(finding) {
      expect(await listLastingFaults(pair)).toEqual([]);
      expect(getFindings()).not.toMatch(finding);
    }

    it.each(faultsOfForm[name])('repairs %s', async (finding, command) => {
      await cause(finding, command);
      await followAdvice(pair, 'lb1', getFindings(), finding);
      await expectRepair(finding);
    });

    if (name !== 'quorum') return;

    it('leaves a healthy cluster after a route could not start', async () => {
      const finding = /route-.* cannot start on lb1/;
      await pair.cluster.run('lb1', 'pcs node standby lb2; crm_resource --wait');
      await cause(finding, 'ip route del 198.51.100.0/24; ip route add unreachable 192.0.2.100 scope link');
      const [command] = /crm_resource --wait .* pcs resource refresh .*/.exec(getFindings());
      await pair.cluster.run(
        'lb1',
        `ip route del unreachable 192.0.2.100; ${command}; pcs node unstandby lb2`,
      );
      await expectRepair(finding);
    });

    it('keeps the own address of a node whose VIP is the primary address', async () => {
      const finding = /delete the node's own address: (.*)/;
      const renewAddress = `own=$(hostname -i)/24; ip address del $own dev eth0; ip address add $own brd + dev eth0
        sysctl -q net.ipv4.conf.{all,eth0}.promote_secondaries=0`;
      await cause(
        finding,
        `${onHolder} 'sysctl -q net.ipv4.conf.all.promote_secondaries=1; ${renewAddress}'`,
      );
      const [, command] = finding.exec(getFindings());
      await pair.cluster.run('lb1', `${onHolder} ${command}; pcs resource restart WEB`);
      await expectRepair(finding);
    });

    it('replaces a host name in corosync.conf', async () => {
      const finding = /corosync.conf uses the name alias/;
      const edit = (from, to) => `sed -i 's/addr: ${from}$/addr: ${to}/' /etc/corosync/corosync.conf`;
      await cause(finding, `${edit('192.0.2.2', 'alias')}; pcs cluster sync`);
      const [command] = /pcs cluster sync.*/.exec(getFindings());
      await pair.cluster.run('lb1', `${edit('alias', '192.0.2.2')}; ${command}`);
      expect(await pair.cluster.run('lb2', 'cat /etc/corosync/corosync.conf')).not.toContain('alias');
      await expectRepair(finding);
    });

    it('restores installed files and the quorum device with another run of migrate.sh', async () => {
      await cause(
        /damaged or edited\.\s+Run migrate.sh again/,
        'echo >>/usr/lib/ocf/resource.d/kp2pcm/notify',
      );
      await cause(
        /or outdated\.\s+Run migrate.sh again/,
        'rm /etc/systemd/system/corosync.service.d/kp2pcm.conf',
      );
      await cause(/has no quorum device.*\s+Run migrate.sh again/, 'pcs quorum device remove');
      requireExitStatus(0, await pair.migrate());
      await expectRepair(/migrate.sh again/);
    });

    it('removes the constraints of an interrupted change', async () => {
      const finding = /temporary constraints\.\s+Run (.*) again/;
      const leaveTraces = `cp /var/lib/kp2pcm/cluster/{new,planned}.xml
        cibadmin --create --scope constraints -X "<rsc_location id='kp-cutover-WEB' rsc='WEB' node='$(${onHolder} uname -n)' score='INFINITY'/>"`;
      await cause(finding, leaveTraces);
      const [, command] = finding.exec(getFindings());
      await pair.cluster.run('lb1', `bash /var/lib/kp2pcm/cluster/scripts/${command} --yes`);
      await expectRepair(finding);
    });

    it('starts the VIPs on the last machine', async () => {
      for (const node of ['lb3', 'lb2']) await pair.cluster.powerOff(node);
      await cause(/^RISKY/m, ':');
      await followAdvice(pair, 'lb1', getFindings(), /^RISKY/);
      await expect.poll(async () => judgeServer(await pair.readState(), 'lb1'), patience).toEqual([]);
    });
  },
);

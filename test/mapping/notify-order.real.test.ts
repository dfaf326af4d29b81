import { describe, expect, it } from 'vitest';
import { agentProfiles } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { SimulatedCluster } from './crm-transitions.ts';

const pair = renderVrrpPair({
  before: 'vrrp_script chk {\nscript /opt/alive\n}\n',
  lines: ['notify /opt/notify', 'track_script {', 'chk', '}'],
});
const healthy = { kp_check_chk: '0', ethmonitor_eth0: '1', kp_link_eth0: '0' };
const manualMove = '<rsc_location id="cli-prefer-VI_1" rsc="VI_1" node="lb2" score="INFINITY"/>';

/** Each function prepares a planned move, and returns the old node and the new node. */
const moves: Record<string, (cluster: SimulatedCluster) => readonly [string, string]> = {
  'a standby': (cluster) => cluster.setAttributes('lb1', { standby: 'on' }) && ['lb1', 'lb2'],
  'pcs cluster stop': (cluster) => cluster.setAttributes('lb1', { shutdown: '1795775286' }) && ['lb1', 'lb2'],
  'pcs resource move': (cluster) => cluster.addConstraint(manualMove) && ['lb1', 'lb2'],
  'a failed check': (cluster) => cluster.setAttributes('lb1', { kp_check_chk: '1' }) && ['lb1', 'lb2'],
  'a failback': (cluster) => {
    cluster.setAttributes('lb1', { standby: 'on' }).runTransition();
    cluster.setAttributes('lb1', {});
    return ['lb2', 'lb1'];
  },
};

describe.skipIf(!requireTool('crm_simulate')).each(agentProfiles)('the %s profile', (agents) => {
  const { plan } = planNodes(pair, { agents });
  const vip = plan.instances[0]?.addresses[0]?.resource;

  it.each(Object.entries(moves))(
    'lets the old node go before notify_master runs on the new one, without delaying the VIP: %s',
    (_, prepare) => {
      const cluster = new SimulatedCluster(plan, healthy);
      const [from, to] = prepare(cluster);
      const { waitsFor, summary } = cluster.runTransition();
      const release = `release-VI_1_stop_0 ${from}`;
      const arrival = `${vip}_${agents === 'fast' ? 'migrate_from' : 'start'}_0 ${to}`;
      expect(summary).toContain(`${agents === 'fast' ? 'Migrate' : 'Move'} ${vip} ( ${from} -> ${to} )`);
      expect({
        releaseWaitsForVip: waitsFor(release, `${vip}_stop_0 ${from}`),
        masterWaitsForRelease: waitsFor(`master-VI_1_start_0 ${to}`, release),
        masterWaitsForVip: waitsFor(`master-VI_1_start_0 ${to}`, arrival),
        vipWaitsForRelease: waitsFor(arrival, release),
      }).toEqual({
        releaseWaitsForVip: true,
        masterWaitsForRelease: true,
        masterWaitsForVip: true,
        vipWaitsForRelease: false,
      });
    },
  );

  it('keeps the group running if its release-VI_1 helper resource is banned from all nodes', () => {
    const ban = '<rsc_location id="ban" rsc="release-VI_1" score="-INFINITY" node="NODE"/>';
    const cluster = new SimulatedCluster(plan, healthy);
    for (const node of ['lb1', 'lb2'])
      cluster.addConstraint(ban.replace('NODE', node).replace('ban', `ban-${node}`));
    expect(cluster.runTransition().summary).toEqual(['Stop release-VI_1 ( lb1 )']);
  });
});

import { describe, expect, it } from 'vitest';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const checks =
  'vrrp_script chk {\nscript "pidof nginx"\n}\nvrrp_script gate {\nscript "ping -c1 192.0.2.1"\nweight -30\n}\nvrrp_track_process dns {\nprocess named\nweight 20\n}\n';
const tracks = 'track_script {\nchk\ngate\n}\ntrack_process {\ndns\n}';

function planWithTrackedChecks(
  inInstance: string,
  globals = '',
  yaml = 'fencing: none',
  manageServices = true,
) {
  const text = `global_defs {\n${globals}\n}\n${checks}${renderVrrpInstance({ lines: [tracks, inInstance] })}`;
  const { plan, diagnostics } = planNodes(
    { lb1: text, lb2: text },
    { manageServices, companion: parseCompanion(yaml) },
  );
  const agents = plan.resources.flatMap((resource) => (resource.kind === 'primitive' ? [resource] : []));
  return { plan, diagnostics, agents };
}

const listSystemdAgents = ({ agents }: ReturnType<typeof planWithTrackedChecks>) =>
  agents.flatMap(({ agent }) => (agent.startsWith('systemd:') ? [agent] : []));

describe('with --manage-services, a service check', () => {
  it.each([
    ['a notify script', 'notify_fault /etc/keepalived/fault.sh', ''],
    ['a FIFO', '', 'vrrp_notify_fifo /run/kp'],
  ])(
    'is replaced by a service with needed-by, and the notify agent monitors that service, if there is %s',
    (_, inInstance, globals) => {
      const result = planWithTrackedChecks(
        inInstance,
        globals,
        `services:
  nginx: { agent: systemd:nginx, clone: true, needed-by: VI_1 }
  named: { agent: systemd:named, clone: true, needed-by: { VI_1: 20 } }`,
      );
      expect(listSystemdAgents(result)).toEqual(['systemd:nginx', 'systemd:named']);
      const rules = result.agents.find(({ id }) => id === 'notify-VI_1')?.attributes['rules'];
      expect(rules).toMatch(
        /^kp_check_gate_script eq 1 -30 ethmonitor_eth0 eq 0 -INFINITY nginx service stopped -INFINITY named service started 20$/,
      );
      expect(result.diagnostics.filter(({ code }) => code === 'KP353')).toEqual([]);
      const orders = result.plan.orders.filter(({ second }) => second === 'notify-VI_1-clone');
      expect(orders.map(({ first, strength }) => `${first} ${strength}`)).toEqual([
        'nginx-clone Optional',
        'named-clone Optional',
      ]);
    },
  );

  it('gets its service if there is no notify script or FIFO', () => {
    expect(listSystemdAgents(planWithTrackedChecks(''))).toEqual(['systemd:nginx', 'systemd:named']);
  });

  it('gets its service if the notify scripts are replaced by a service too', () => {
    const squid = 'notify_master "systemctl start squid"\nnotify_backup "systemctl stop squid"';
    expect(listSystemdAgents(planWithTrackedChecks(squid)).sort()).toEqual([
      'systemd:named',
      'systemd:nginx',
      'systemd:squid',
    ]);
  });
});

describe('without --manage-services', () => {
  it('the plan offers replacements for the checks even if the instance has a notify script', () => {
    const { plan } = planWithTrackedChecks('notify_fault /etc/keepalived/fault.sh', '', undefined, false);
    expect(plan.offers?.map(({ agent }) => agent)).toEqual(['systemd:nginx', 'systemd:named']);
  });
});

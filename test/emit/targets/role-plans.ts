import type { Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderNodes, withQuorumDevice, withWatchdog } from '../../verify/protected-clusters.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';

const check = `vrrp_script web {\nscript "/usr/bin/curl -sf -H 'Host: www' http://localhost/?a=1&b=$"\nweight -60\n}\n`;
const files = ['load', 'Drain'].map((name) => `track_file ${name} {\nfile /run/${name}\n}\n`).join('');

/** These lines give the plan the addresses of the nodes, so that the role needs neither DNS nor a network. */
const renderUnicast = (index: number) =>
  `unicast_src_ip 192.0.2.${11 + index}\nunicast_peer {\n192.0.2.${12 - index}\n}`;

const renderPair = (before: string, listLines: (node: string) => string) =>
  Object.fromEntries(
    ['lb1', 'lb2'].map((node, index) => [
      node,
      renderVrrpInstance({
        priority: 150 - 50 * index,
        before,
        lines: [renderUnicast(index), listLines(node)],
      }),
    ]),
  );

/** A pair with a check, a notify script, a quorum device and a watchdog. */
export const watchdogPlan: Plan = planNodes(
  renderPair(check, () => 'track_script {\nweb\n}\nnotify "/opt/notify --site west"'),
  { agents: 'standard', ...withWatchdog },
).plan;

export const quorumDevicePlan: Plan = planNodes(renderNodes(2), {
  agents: 'standard',
  ...withQuorumDevice,
}).plan;

const fencing = `fencing:
  devices:
    ipmi: { kind: ipmi, nodes: lb1, parameters: { ip: 192.0.2.97, username: admin, password_script: /opt/secret } }
    strip-a: { agent: fence_apc_snmp, nodes: { lb1: 1, lb2: 2 }, parameters: { ip: 192.0.2.98 } }
    strip-b: { agent: fence_apc_snmp, nodes: { lb1: 1, lb2: 2 }, parameters: { ip: 192.0.2.99 } }
  levels:
    lb1: [ipmi, [strip-a, strip-b]]
    lb2: [[strip-a, strip-b]]
`;

/** A pair with all that the role reads in another way for crmsh: rules for one node, scores from attributes, and levels. */
export const rulesPlan: Plan = planNodes(
  renderPair(files, (node) => `track_file {\nload\n${node === 'lb1' ? 'Drain\n' : ''}}`),
  { agents: 'standard', companion: parseCompanion(fencing) },
).plan;

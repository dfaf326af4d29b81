import { describe, expect, it } from 'vitest';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { runIsolatedScript } from '../emit/isolated-script.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { translateScriptPair } from './script-pair.ts';

const followingYaml = `fencing: { devices: { hv: { kind: xvm, nodes: [n1, n2] } } }
replicated: { db: { agent: "ocf:heartbeat:redis" } }
instances: { VI_1: { follows: db } }\n`;

function translateWithCheck(weight: number, service?: string): Plan {
  return translateScriptPair({
    blocks: `vrrp_script chk {\nscript "/usr/bin/systemctl is-active pool"\ninterval 2\nfall 2\nweight ${weight}\n}\n`,
    lines: ['track_script {\nchk\n}'],
    files: {},
    yaml: followingYaml + (service ? `services:\n  ${service}\n` : ''),
    manageServices: true,
  }).plan;
}

const describeClone = (score: string, more = ''): string =>
  `pool: { agent: "systemd:pool", clone: true, needed-by: { VI_1: ${score} }${more} }`;

const findAdvice = ({ fates }: Plan): string =>
  fates.map(({ wayOut = '' }) => wayOut).find((text) => text.includes('migration-threshold')) ?? '';

/** Returns where the scheduler puts the VIP, before and after some failed monitors of the service on n1. */
function placeVipAroundFailures(plan: Plan, count: number, command = ':'): string {
  const code = `cat >plan.xml <<'END'\n${renderCibXml(plan)}\nEND
    crm_simulate -x plan.xml --node-up n1 --node-up n2 --quorum=true -I cib >/dev/null
    set_attribute() { CIB_file=cib crm_attribute -N "$1" -l reboot -n "$2" -v "$3"; }
    settle() { for _ in 1 2 3; do crm_simulate -x cib -S -O next >log; mv next cib; done; }
    print_place() { settle; awk '/^Revised/ { revised = 1 } revised && /vip-/ { printf "%s ", $NF }' log; }
    pcs() { command pcs -f cib "$@" >&2; }
    for node in n1 n2; do set_attribute $node ethmonitor_eth0 1; set_attribute $node db-copy current; done
    set_attribute n1 master-db 1000; settle; set_attribute n2 master-db 1; print_place
    ${command}
    set_attribute n1 'fail-count-pool#monitor_2000' ${count}; set_attribute n1 'last-failure-pool#monitor_2000' "$(date +%s)"
    print_place`;
  return runIsolatedScript(plan, 'check.sh', code).trim();
}

const hasPrograms = ['pcs', 'crm_simulate'].every(requireTool) && requireRoot('namespaces');

describe.skipIf(!hasPrograms)(
  'the advised threshold moves a primary and its VIP at the first failure',
  () => {
    it.each([0, -60])('of a cloned service whose check has the weight %i', (weight) => {
      const plan = translateWithCheck(
        weight,
        describeClone(`${-weight || 'INFINITY'}`, ', meta: { migration-threshold: 1 }'),
      );
      expect(placeVipAroundFailures(plan, 1)).toBe('n1 n2');
      expect(findAdvice(plan)).toContain('Do not set it with pcs');
    });

    it('of a service in the group', () => {
      const plan = translateWithCheck(0, 'pool: { agent: "systemd:pool", follows: VI_1 }');
      expect(placeVipAroundFailures(plan, 1, /`(pcs .*?)`/.exec(findAdvice(plan))?.[1])).toBe('n1 n2');
    });
  },
);

describe.skipIf(!hasPrograms)('the default threshold', () => {
  it('moves a primary and its VIP at the third failed monitor, and not before', () => {
    const plan = translateWithCheck(0, describeClone('INFINITY'));
    expect([2, 3].map((count) => placeVipAroundFailures(plan, count))).toEqual(['n1 n1', 'n1 n2']);
  });
});

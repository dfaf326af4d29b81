import { expect, it } from 'vitest';
import { codesOf, planNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';
import { formatTrackScript } from './checked-pair.ts';
import { companionOf } from './companion-of.ts';

/**
 * Translates two nodes that track `script`, with the given `services` in kp2pcm.yaml. Returns the diagnostic codes
 * about services and checks, and whether the script still affects where VI_1 runs.
 */
function translated(script: string, services: string) {
  const node = (first: number, second: number) =>
    `vrrp_script chk {\nscript "${script}"\n}\n${vrrpInstance({ id: 1, priority: first, lines: formatTrackScript('chk') })}${vrrpInstance({ id: 2, priority: second, lines: formatTrackScript('chk') })}`;
  const made = planNodes(
    { lb1: node(150, 100), lb2: node(100, 150) },
    { companion: companionOf(`fencing: none\nservices:\n${services}`) },
  );
  const codes = codesOf(made).filter((code) => /^KP(?:35|45)/.test(code));
  return { codes, counts: made.plan.constraints.some(({ id }) => id === 'VI_1-check-chk') };
}

// Each of these services runs only on the node that holds the VIP, so its track script fails on all other nodes. kp2pcm
// must therefore stop using the script, or the VIP could never fail over.
it.each([
  ['killall -0 httpd', 'agent: "ocf:heartbeat:apache"'],
  ['pidof postgres', 'agent: "ocf:heartbeat:pgsql"'],
  ['systemctl is-active mariadb', 'agent: "ocf:heartbeat:mysql"'],
  ['service nfs status', 'nfs: { exports: [{ directory: /srv, clients: "*" }] }'],
])('%s asks for the service that is %s', (script, what) => {
  const { codes, counts } = translated(script, `  s: { follows: VI_1, ${what} }\n`);
  expect(codes).toContain('KP354');
  expect(counts).toBe(false);
});

it.each([
  ['check-php-fpm.sh', 'systemd:php-fpm'],
  ['check_MyApp.sh', 'systemd:MyApp'],
  ['check_vm.sh', 'ocf:site:VM'],
])('%s seems to ask for %s, whose name it has in its own', (script, agent) => {
  const made = translated(`/etc/keepalived/${script}`, `  s: { follows: VI_1, agent: "${agent}" }\n`);
  expect(made.codes).toContain('KP356');
});

it('a check means the service of its own instance, where each has one', () => {
  const web = (number: number) =>
    `  web${number}: { follows: VI_${number}, nginx: { configuration: /etc/nginx/${number}.conf } }\n`;
  expect(translated('killall -0 nginx', web(1) + web(2))).toEqual({
    codes: ['KP354', 'KP354'],
    counts: false,
  });
});

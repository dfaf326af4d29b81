import { expect, it } from 'vitest';
import { listDiagnosticCodes, planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { formatTrackScript } from './checked-pair.ts';
import { parseCompanion } from './companion-of.ts';

/**
 * Translates two nodes that track `script`, with the given `services` in kp2pcm.yaml. Returns the diagnostic codes
 * about services and checks, and whether the script still affects where VI_1 runs.
 */
function translateScriptAndServices(script: string, services: string) {
  const buildNodeConfiguration = (first: number, second: number) =>
    `vrrp_script chk {\nscript "${script}"\n}\n${renderVrrpInstance({ id: 1, priority: first, lines: formatTrackScript('chk') })}${renderVrrpInstance({ id: 2, priority: second, lines: formatTrackScript('chk') })}`;
  const translation = planNodes(
    { lb1: buildNodeConfiguration(150, 100), lb2: buildNodeConfiguration(100, 150) },
    { companion: parseCompanion(`fencing: none\nservices:\n${services}`) },
  );
  const codes = listDiagnosticCodes(translation).filter((code) => /^KP(?:35|45)/.test(code));
  return { codes, counts: translation.plan.constraints.some(({ id }) => id === 'VI_1-check-chk') };
}

// Each of these services runs only on the node that holds the VIP, so its track script fails on all other nodes. kp2pcm
// must therefore stop using the script, or the VIP could never fail over.
it.each([
  ['killall -0 httpd', 'agent: "ocf:heartbeat:apache"'],
  ['pidof postgres', 'agent: "ocf:heartbeat:pgsql"'],
  ['systemctl is-active mariadb', 'agent: "ocf:heartbeat:mysql"'],
  ['service nfs status', 'nfs: { exports: [{ directory: /srv, clients: "*" }] }'],
])('the check "%s" is replaced by a service with %s', (script, serviceDefinition) => {
  const { codes, counts } = translateScriptAndServices(
    script,
    `  s: { follows: VI_1, ${serviceDefinition} }\n`,
  );
  expect(codes).toContain('KP354');
  expect(counts).toBe(false);
});

it.each([
  ['check-php-fpm.sh', 'systemd:php-fpm'],
  ['check_MyApp.sh', 'systemd:MyApp'],
  ['check_vm.sh', 'ocf:site:VM'],
])(
  'the script %s gets a warning because its name suggests that it checks the service %s',
  (script, agent) => {
    const translation = translateScriptAndServices(
      `/etc/keepalived/${script}`,
      `  s: { follows: VI_1, agent: "${agent}" }\n`,
    );
    expect(translation.codes).toContain('KP356');
  },
);

it('if two instances each have an nginx service, each service replaces the check of its own instance', () => {
  const formatNginxService = (number: number) =>
    `  web${number}: { follows: VI_${number}, nginx: { configuration: /etc/nginx/${number}.conf } }\n`;
  expect(
    translateScriptAndServices('killall -0 nginx', formatNginxService(1) + formatNginxService(2)),
  ).toEqual({
    codes: ['KP354', 'KP354'],
    counts: false,
  });
});

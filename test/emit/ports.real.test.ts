import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { copyShellFunctions } from '../../src/emit/plain/copied-functions.ts';
import { requireRoot, requireTool } from '../require-tool.ts';

/**
 * Connects the network namespaces lb1 and lb2 with two links. Each has its own /run, with nftables.conf. `probe`
 * prints the closed ports, and `apply` runs the commands that it has printed.
 */
const twoNodes = `set -euo pipefail
mount -t tmpfs tmpfs /run
for number in 1 2; do ip netns add lb$number; mkdir -p /run/of-lb$number; done
ip link add eth0 netns lb1 type veth peer name eth0 netns lb2
ip link add eth1 netns lb1 type veth peer name eth1 netns lb2
for number in 1 2; do
  ip -n lb$number address add 192.0.2.$number/24 dev eth0
  ip -n lb$number address add 2001:db8::$number/64 dev eth1 nodad
  for link in lo eth0 eth1; do ip -n lb$number link set $link up; done
done
systemctl() { if [[ $1 == show ]]; then echo 'ExecStart={ argv[]=/usr/sbin/nft -f /run/nftables.conf }'; fi; }
on() {
  local words=("\${@:2}")
  ip netns exec "$1" bash -ec "mount --bind /run/of-$1 /run; set -uo pipefail; $(declare -f); \${words[*]@Q}"
}
probe() {
  found=$(list_closed_ports on 'tcp udp' lb1 addr=192.0.2.1 addr=2001:db8::1 lb2 addr=192.0.2.2 addr=2001:db8::2)
  echo "\${found:-open}"
}
apply() { on lb2 eval "\${found##*Run on lb2: }"; }
${copyShellFunctions(['list_closed_ports']).replaceAll('/etc/[a-z/]*', '/run/')}`;

function runOnTwoNodes(commands: string): string[] {
  const { stdout, stderr } = spawnSync(
    'unshare',
    ['--mount', '--net', 'bash', '-c', `${twoNodes}\n${commands}`],
    {
      encoding: 'utf8',
    },
  );
  expect(stderr).toBe('');
  return stdout.trimEnd().split('\n');
}

const renderTable = (name: string, hook: string, rules: string): string => `table ${name} {
  chain ${hook} {
    type filter hook ${hook} priority 0; ${rules}
  }
}`;
const allowBasics = 'iif lo accept; ct state established accept; meta l4proto ipv6-icmp accept;';
const load = (...tables: readonly string[]): string =>
  `printf %s '${tables.join('\n')}' >/run/of-lb2/nftables.conf; on lb2 nft -f /run/nftables.conf`;

const canRun =
  requireRoot('network namespaces') && requireTool('nft') && requireTool('systemd-socket-activate');

describe.skipIf(!canRun)('the probe of the ports', () => {
  it('prints a command for nftables that opens them, also after the next boot', () => {
    const boot = 'on lb2 nft \'flush ruleset; include "/run/nftables.conf"\'';
    expect(
      runOnTwoNodes(
        `${load(renderTable('inet filter', 'input', `policy drop; ${allowBasics}`))}; probe; apply; ${boot}; probe`,
      ),
    ).toEqual([
      expect.stringMatching(
        /^lb2 problem lb1 cannot reach TCP port 2224 and UDP port 5405 and UDP port 5406 here\. .* tee -a /,
      ),
      'open',
    ]);
  });

  it('is not misled by a reject, and names each table that drops, but no file that lacks the table', () => {
    const tables = [
      renderTable('ip one', 'input', 'tcp dport 2224 reject;'),
      renderTable('inet two', 'input', 'udp dport 5406 drop;'),
    ];
    const [refusal, second] = runOnTwoNodes(
      `${load(...tables)}; : >/run/of-lb2/nftables.conf; probe; apply; probe`,
    );
    expect(refusal).toMatch(/TCP port 2224 and UDP port 5406 here\. Also add these rules to /);
    expect(refusal).not.toContain('tee');
    expect(second).toBe('open');
  });

  it('takes no packet from a running Corosync, and leaves no listener behind', () => {
    const corosync =
      "timeout 20 systemd-socket-activate --datagram --listen 192.0.2.2:5405 echo 'got a packet'";
    const listSockets = "on lb2 ss -Hlntu | awk '{ print $5 }'";
    expect(
      runOnTwoNodes(`ip netns exec lb2 ${corosync} 2>/dev/null &
        until [[ $(${listSockets}) ]]; do sleep 0.1; done
        probe
        for _ in {1..50}; do [[ $(${listSockets}) == 192.0.2.2:5405 ]] || sleep 0.1; done
        ${listSockets}; kill $!`),
    ).toEqual(['open', '192.0.2.2:5405']);
  });

  it.each([
    [
      'firewalld',
      `firewall-cmd() { [[ $1 == --state ]] || echo work; }`,
      /: firewall-cmd --zone=work --add-service=high-availability; firewall-cmd --permanent --zone=work [^;]*$/,
    ],
    [
      'ufw',
      `ufw() { echo 'Status: active'; }`,
      /: ufw prepend allow from 192\.0\.2\.1 to any port 2224 proto tcp; .* port 5404:5412 proto udp$/,
    ],
    [
      'a firewall that it does not know',
      'nft() { :; }',
      /Neither firewalld, ufw nor nftables .* 192\.0\.2\.1 /,
    ],
  ])('has advice for %s', (_, stub, advice) => {
    const commands = `${stub}; on lb2 node_print_firewall_advice lb2 192.0.2.2 '192.0.2.1 192.0.2.2'`;
    expect(runOnTwoNodes(commands)).toEqual([expect.stringMatching(advice)]);
  });
});

import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';

const parts = ['run', 'hooks', 'nodes', 'ports', 'firewall-commands', 'quorum-device-machine'].map(
  getScriptPart,
);

/**
 * Creates the network namespaces lb1, lb2 and witness. The nodes have a second link. Each machine has its own /run,
 * with nftables.conf. `probe` prints the closed ports, and `apply` runs the command that it has printed.
 */
const machines = `mount -t tmpfs tmpfs /run
ip link add switch up type bridge
number=0
for name in lb1 lb2 witness; do
  ip netns add $name && mkdir /run/of-$name
  ip link add $name up master switch type veth peer name eth0 netns $name
  ip -n $name address add 192.0.2.$((++number))/24 dev eth0
  for link in lo eth0; do ip -n $name link set $link up; done
done
ip link add eth1 netns lb1 type veth peer name eth1 netns lb2
for number in 1 2; do
  ip -n lb$number address add 2001:db8::$number/64 dev eth1 nodad && ip -n lb$number link set eth1 up
done
systemctl() { if [[ $1 == show ]]; then echo 'ExecStart={ path=/usr/sbin/nft ; argv[]=/usr/sbin/nft -f /run/nftables.conf ; ignore_errors=no }'; fi; }
firewall-cmd() { false; }
ufw() { false; }
export -f systemctl firewall-cmd ufw
on() { ip netns exec "$1" bash -c 'mount --bind "/run/of-$0" /run && eval "$*"' "$@"; }
ssh() { on "\${4#admin@}" "\${@:6}"; } # -o OPTION -t LOGIN sudo COMMAND
`;

const fullScript = `${parts.join('\n').replaceAll('/etc/[a-z/]*', '/run/')}
nodes=(lb1 lb2) reachable_nodes=(lb1 lb2) KP_SSH=on KP_RUN='kp2pcm run ' device_host=witness
declare -A cluster=([state]=none) links_of=([lb1]='addr=192.0.2.1 addr=2001:db8::1' [lb2]='addr=192.0.2.2 addr=2001:db8::2')
look_up_node_ip_address() { echo 192.0.2.3; }
has_device_of_administrator() { false; }
is_registered_with_device() { false; }
cache_shell_functions_for_nodes
probe() {
  found=$(check_cluster_ports 2>&1)
  echo "\${found:-open}"
}
apply() { eval "\${found##*on your workstation:}"; }`;

function runOnMachines(commands: string, script = fullScript): string[] {
  const { stdout, stderr } = spawnSync(
    'unshare',
    ['--mount', '--net', 'bash', '-ec', `${machines}\n${script}\n${commands}`],
    { encoding: 'utf8' },
  );
  expect(stderr).toBe('');
  return stdout.trimEnd().split('\n');
}

const renderTable = (name: string, hook: string, rules: string, chain = hook): string => `table ${name} {
  chain ${chain} {
    type filter hook ${hook} priority 0; ${rules}
  }
}`;
const allowBasics = 'iif lo accept; ct state established accept; meta l4proto ipv6-icmp accept;';
const closed = renderTable('inet filter', 'input', `policy drop; ${allowBasics}`);
const load = (machine: string, ...tables: readonly string[]): string =>
  `printf %s '${tables.join('\n')}' >/run/of-${machine}/nftables.conf; on ${machine} nft -f /run/nftables.conf`;

const canRun =
  requireRoot('network namespaces') && requireTool('nft') && requireTool('systemd-socket-activate');

describe.skipIf(!canRun)('the probe of the ports', () => {
  it('prints one command that opens them on all three machines, for the nodes only and beyond the next boot', () => {
    // The chain of the quorum device is named as in the main.nft of RHEL.
    const ofRhel = renderTable('inet nftables_svc', 'input', `${allowBasics} reject;`, 'INPUT');
    const boot = `for name in lb1 lb2 witness; do on $name "nft 'flush ruleset; include \\"/run/nftables.conf\\"'"; done`;
    expect(
      runOnMachines(`${load('lb1', closed)}; ${load('lb2', closed)}; ${load('witness', ofRhel)}
        KP_LOGINS='lb2 ssh -o RemoteCommand=none -t admin@lb2 sudo'
        probe; apply; ${boot}; probe; on witness nft list ruleset | grep dport | xargs -L 1 | sort`),
    ).toEqual([
      '!! lb1: lb2 cannot reach TCP port 2224 and UDP port 5405 and UDP port 5406 here.',
      '!! lb2: lb1 cannot reach TCP port 2224 and UDP port 5405 and UDP port 5406 here.',
      '!! witness: lb1 lb2 cannot reach TCP port 2224 and TCP port 5403 here.',
      '!! To open the ports for the nodes only, run this on your workstation:',
      expect.stringMatching(/^ssh -o RemoteCommand=none -t lb1 sudo "sh -c .* tee -a .* &&$/),
      expect.stringMatching(/^ssh -o RemoteCommand=none -t admin@lb2 sudo .* &&$/),
      expect.stringMatching(/^ssh -o RemoteCommand=none -t witness sudo /),
      'open',
      ...['ip saddr { 192.0.2.1, 192.0.2.2 }', 'ip6 saddr { 2001:db8::1, 2001:db8::2 }'].flatMap((nodes) =>
        [2224, 5403].map((port) => `${nodes} tcp dport ${port} accept`),
      ),
    ]);
  });

  it('is not misled by a reject, and names each table that drops, but no file that lacks the table', () => {
    const tables = [
      renderTable('ip one', 'input', 'tcp dport 2224 reject;'),
      renderTable('inet two', 'input', 'udp dport 5406 drop;'),
      renderTable('ip three', 'output', 'tcp dport 5403 reject;'),
    ];
    const lines = runOnMachines(
      `${load('lb2', ...tables)}; : >/run/of-lb2/nftables.conf; probe; apply; probe`,
    );
    expect(lines.join('\n')).toMatch(
      /TCP port 2224 and UDP port 5406 here\..*lb2: Also add the new rules to /s,
    );
    expect(lines.join('\n')).not.toContain('tee');
    expect(lines.at(-1)).toBe('open');
  });

  it('takes no packet from a running Corosync, and leaves no listener behind', () => {
    const corosync =
      "timeout 20 systemd-socket-activate --datagram --listen 192.0.2.2:5405 echo 'got a packet'";
    const listSockets = "on lb2 ss -Hlntu | awk '{ print $5 }'";
    expect(
      runOnMachines(`ip netns exec lb2 ${corosync} 2>/dev/null &
        until [[ $(${listSockets}) ]]; do sleep 0.1; done
        probe
        for _ in {1..50}; do [[ $(${listSockets}) == 192.0.2.2:5405 ]] || sleep 0.1; done
        ${listSockets}; kill $!`),
    ).toEqual(['open', '192.0.2.2:5405']);
  });

  // The live tests of other systems run the commands for firewalld and ufw.
  const richRule =
    "--add-rich-rule='rule family=ipv4 source address=192.0.2.1 service name=high-availability accept'";
  it.each([
    [
      'firewalld, also in a zone that has the other node as a source',
      `firewall-cmd() {
        if [[ $1 == --get-zone* ]]; then echo work; fi
        if [[ $1 == --get-active* ]]; then printf '%s\\n' dmz '  interfaces: eth9' internal '  sources: 192.0.2.0/25'; fi
      }`,
      ['internal', 'work']
        .flatMap((zone) =>
          ['', '--permanent '].map((when) => `firewall-cmd ${when}--zone=${zone} ${richRule}`),
        )
        .join(' && '),
    ],
    [
      'ufw',
      `ufw() { echo 'Status: active'; }`,
      'ufw prepend allow from 192.0.2.1 to any port 2224 proto tcp && ufw prepend allow from 192.0.2.1 to any port 5404:5412 proto udp',
    ],
  ])('has commands for %s', (_, stub, commands) => {
    const advise =
      "KP_RUN='' print_firewall_commands 'lb1 lb2 tcp 192.0.2.1 2224 - unknown' 'lb2 closed lb1 192.0.2.2'";
    expect(runOnMachines(`${stub}; export -f firewall-cmd ufw; ${advise} 2>&1`)).toEqual([
      `!! These commands need root. Run on lb2: ${commands}`,
    ]);
  });

  it('names the ports and the nodes if iptables closes them, and leaves its chain alone', () => {
    const iptables = renderTable('ip filter', 'input', 'tcp dport 2224 reject;', 'INPUT');
    expect(runOnMachines(`${load('lb2', iptables)}; probe`).slice(1)).toEqual([
      expect.stringMatching(/^!! lb2: Neither firewalld, ufw nor nftables .* tcp\/2224 .* 192\.0\.2\.1 /),
    ]);
  });
});

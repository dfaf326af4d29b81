import { expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { unpackPackages } from '../../nodes/other-systems/unpack-packages.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

/** Answers each query for an IPv4 address with the content of the file `address`, if that file is not empty. */
const nameServer = `import socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("127.0.0.2", 53))
while True:
    query, client = server.recvfrom(512)
    question, address = query[12:query.index(0, 12) + 5], open("address").read().strip()
    count = int(bool(address) and question[-3] == 1)
    record = bytes.fromhex("c00c 0001 0001 00000000 0004") + socket.inet_aton(address) if count else b""
    server.sendto(query[:2] + bytes.fromhex("8180 0001 000%d 0000 0000" % count) + question + record, client)`;

it.skipIf(!requireTool('dpkg') || !requireRoot('the node has its own /etc'))(
  'the address of the quorum device in /etc/hosts follows DNS behind systemd-resolved, and other lines stay',
  async () => {
    const root = await unpackPackages('systemd-resolved libsystemd-shared');
    const { plan } = planNodes(renderVrrpPair(), { quorumDevice: 'vote.example.com' });
    const output = runIsolatedScript(
      plan,
      'migrate.sh',
      `mkdir -p etc/systemd /run/systemd; cp -a /etc/{alternatives,ld.so.cache} etc; mount --bind etc /etc
      ip link add eth0 type veth; ip address add 192.0.2.1/24 dev eth0; ip link set eth0 up; ip link set veth0 up
      echo systemd-resolve:x:990:990::/: >/etc/passwd
      echo nameserver 127.0.0.53 >/etc/resolv.conf
      printf '%s\\n' [Resolve] DNS=127.0.0.2 DNSSEC=no LLMNR=no MulticastDNS=no >/etc/systemd/resolved.conf
      printf '192.0.2.1 lb1' >/etc/hosts
      echo 192.0.2.7 >address
      /usr/bin/python3 -c '${nameServer}' &
      LD_LIBRARY_PATH=$(echo ${root}/usr/lib/*/systemd) $(find ${root} -path '*lib/systemd/systemd-resolved') >&2 &
      wait_for getent -s dns ahosts vote.example.com
      pin() { echo "$1" >address; node_pin_quorum_device vote.example.com; cat /etc/hosts; echo ---; }
      pin 192.0.2.7
      : >address; wait_for getent -s dns ahosts vote.example.com # Only /etc/hosts has this answer now.
      pin 192.0.2.8
      pin ''
      echo '192.0.2.9 vote.example.com' >/etc/hosts; pin 192.0.2.8`,
    );
    expect(splitOutput(output)).toEqual([
      ...[7, 8, 8].map((number) => `192.0.2.1 lb1\n192.0.2.${number} vote.example.com # kp2pcm\n`),
      '192.0.2.9 vote.example.com\n',
      '',
    ]);
  },
);

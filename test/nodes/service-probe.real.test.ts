import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import type { ProbeResult } from '../../src/cli/nodes/probe.ts';
import { canRunClusterTests } from './harness/require-cluster.ts';

/** Runs the service and the probe in plain network namespaces. One port lacks a unit, and one has a failed check. */
const script = `mount -t tmpfs tmpfs /run; mkdir /run/netns; ip link add segment up type bridge mcast_snooping 0
number=0
for machine in node client monitor; do
  number=$((number + 1)); ip netns add $machine
  ip link add $machine up master segment type veth peer name eth0 netns $machine
  ip -n $machine link set eth0 up; ip -n $machine address add 192.0.2.$number/24 dev eth0
  ip -n $machine address add 2001:db8:77::$number/64 dev eth0 nodad
done
touch /run/unit /run/failed-61002
ip netns exec node python3 "$0/service.py" /run/failed 61000:/run/unit 61001:/run/unit:/run/other-unit 61002 >/dev/null &
until ip netns exec client bash -c ': </dev/tcp/$0/61000' "$1" 2>/dev/null; do sleep 0.05; done
python3 "$0/probe.py" client "$1@$2" < <(until [[ -s /run/result ]]; do sleep 0.05; done; sleep 0.2) >/run/result
tail -n 1 /run/result`;

it.skipIf(!canRunClusterTests()).each([
  ['succeeds if the unit runs', '192.0.2.1', 61_000, true],
  ['succeeds over IPv6', '2001:db8:77::1', 61_000, true],
  ['fails if a unit does not run', '192.0.2.1', 61_001, false],
  ['fails if a check has failed', '192.0.2.1', 61_002, false],
])('a request of the rehearsal client %s, while pings are answered', (_, address, port, answersRequest) => {
  const namespaces = ['--mount', '--net', '--pid', '--fork', '--mount-proc'];
  const words = [...namespaces, 'bash', '-ec', script, 'src/cli/nodes/programs', address, `${port}`];
  const output = execFileSync('unshare', words, { encoding: 'utf8', timeout: 120_000 });
  const { addresses }: { addresses: ProbeResult[] } = JSON.parse(output);
  expect(addresses[0]?.phases.at(-1)).toMatchObject({ answersPing: true, answersRequest });
});

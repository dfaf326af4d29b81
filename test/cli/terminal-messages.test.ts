import { expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

it.each([
  [[], true],
  [['--keepalived', '2.2'], true],
  [['--keepalived', '2.2.8'], false],
  [['--keepalived', '2.3'], false],
])(
  'with the options %j, the warning that 2.2.5 to 2.2.7 reject unicast without an interface is shown: %s',
  async (options, warns) => {
    const lines = 'unicast_src_ip 192.0.2.11\nunicast_peer {\n192.0.2.12\n}';
    write({
      'a.conf': renderVrrpInstance({ lines, addresses: ['192.0.2.1/24 dev eth0'] }).replace(
        'interface eth0\n',
        '',
      ),
    });
    const { stderr, exitCode } = await kp2pcm(['check', 'a.conf', ...options]);
    expect([stderr.includes('2.2.5 to 2.2.7'), exitCode]).toEqual([warns, 0]);
  },
);

it('notes that need no action are shown only by check, --diagnostics=json and --fail-on=note', async () => {
  const before =
    'vrrp_sync_group G {\ngroup {\nVI_1\n}\n}\nvirtual_server 192.0.2.1 80 {\nnat_mask 255.255.255.0\n}\n';
  const lines = 'state MASTER\nnotify /usr/bin/note\ntrack_interface {\neth0\n}';
  write({
    'a.conf': renderVrrpInstance({ before, lines, priority: 150 }),
    'b.conf': renderVrrpInstance({ before, lines, priority: 100 }),
  });
  const listPrintedDiagnosticCodes = async (...more: string[]) => {
    const { stderr } = await kp2pcm([...more, 'a.conf', 'b.conf']);
    return ['KP150', 'KP165', 'KP168', 'KP206'].filter((code) => stderr.includes(code));
  };
  expect(await listPrintedDiagnosticCodes()).toEqual([]);
  for (const more of ['check', '--diagnostics=json', '--fail-on=note'])
    expect(await listPrintedDiagnosticCodes(more)).toHaveLength(4);
});

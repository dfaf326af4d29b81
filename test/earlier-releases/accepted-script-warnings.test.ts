import { expect, it } from 'vitest';
import { findAcceptedWarnings } from '../../src/companion/accepted.ts';
import { listWordingsOfWarning } from '../../src/companion/earlier-wordings/index.ts';
import { translate } from '../../src/index.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { checkBlock, trackCheck, translateScriptPair } from '../mapping/script-pair.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

// These warnings occur in no fixture, so released-warnings.txt lacks them. The wordings are listed oldest first.
const scriptWarnings = [
  {
    code: 'KP382',
    check: 'pidof nginx || systemctl disable --now keepalived',
    wordings: [
      'vrrp_script chk stops Keepalived to give up the addresses',
      'vrrp_script chk stops Keepalived to give up the VIPs',
      'vrrp_script chk may stop Keepalived to give up the VIPs',
    ],
  },
  {
    code: 'KP383',
    check: 'pidof nginx || systemctl restart keepalived',
    wordings: ['vrrp_script chk starts Keepalived', 'vrrp_script chk may start Keepalived'],
  },
  {
    code: 'KP358',
    check: '[ -e /run/active ] || exit 0\npidof nginx',
    notify: 'systemctl stop nginx',
    wordings: [
      'a node without the addresses of VI_1 can never take them over',
      'a node without the VIPs of VI_1 can never take them over',
      'a node without the VIPs of VI_1 may be unable to take them over',
    ],
  },
  {
    code: 'KP501',
    notify: 'mountpoint -q /data || mount /dev/sdb1 /data',
    wordings: [
      'a notify script of VI_1 mounts /dev/sdb1, and the cluster has no fencing',
      'a notify script of VI_1 may mount /dev/sdb1, and the cluster has no fencing',
    ],
  },
];

it.each(scriptWarnings)('$code can be accepted with the wording of every release', (warning) => {
  const { code, check = 'true', notify = 'true', wordings } = warning;
  const found = translateScriptPair({
    lines: [trackCheck, 'notify_backup /etc/keepalived/leave.sh'],
    blocks: checkBlock,
    files: { 'main.sh': check, 'leave.sh': notify },
  }).find(code);
  const isAccepted = (about: string) => {
    const { accepted } = parseCompanion(
      JSON.stringify({ accepted: [{ message: code, about, reason: 'reviewed' }] }),
    );
    return found !== undefined && findAcceptedWarnings([found], accepted).has(found);
  };
  expect([...wordings, 'another text'].filter(isAccepted)).toEqual(wordings);
});

it('each KP215 of release 0.2.0 matches the one warning that now lists all missing peers', () => {
  const texts = [1, 2, 3].map((node) => {
    const lines = [`unicast_src_ip 192.0.2.1${node}`, `unicast_peer {\n192.0.2.1${(node % 3) + 1}\n}`];
    return [`n${node}.conf`, renderVrrpInstance({ priority: 200 - 10 * node, lines })] as const;
  });
  const nodes = texts.map(([path]) => ({ name: path.slice(0, 2), named: true, path }));
  const { diagnostics } = translate({
    nodes,
    files: createMemoryTree(Object.fromEntries(texts)),
    options: {},
  });
  const summary = diagnostics.find(({ code }) => code === 'KP215')?.summary ?? '';
  expect(listWordingsOfWarning('KP215', summary).slice(1)).toEqual([
    'n1 does not list 192.0.2.13, the address of n3, as a peer of VI_1',
    'n2 does not list 192.0.2.11, the address of n1, as a peer of VI_1',
    'n3 does not list 192.0.2.12, the address of n2, as a peer of VI_1',
  ]);
});

it.each([
  ['KP115', 'no vrrp_instance has a VIP', 'no vrrp_instance has an address'],
  [
    'KP352',
    'chk becomes the service nfs-server, whose name is taken from the process',
    'chk becomes the service nfsd, whose name is taken from the process',
  ],
])('%s "%s" also has the earlier wording "%s"', (code, now, earlier) => {
  expect(listWordingsOfWarning(code, now)).toContain(earlier);
});

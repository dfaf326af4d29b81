// Configurations of two nodes, which have the addresses 192.0.2.1 and 192.0.2.2.
import { renderVrrpInstance } from '../vrrp-instance.ts';

const renderInstance = (priority: number, lines = '', id = 51) =>
  renderVrrpInstance({ id, name: 'VI_1', priority, lines, addresses: ['192.0.2.10/24'] });
const renderAuthenticationBlock = (password: string) =>
  `authentication {\nauth_type PASS\nauth_pass ${password}\n}`;
const renderUnicastSettings = (sourceAddress: string, peer: string) =>
  `unicast_src_ip ${sourceAddress}\nunicast_peer {\n${peer}\n}`;
const renderBackupWithExtraVip = (keyword = '') =>
  renderInstance(90, keyword).replace('{\n192', '{\n192.0.2.11/24\n192');

const anything = /./;
/**
 * Test cases that confirm what kp2pcm's warnings and rollback.sh say about nodes with mismatched configurations. Each case has a title,
 * two configurations, the number of nodes that should hold the VIP, and a pattern for Keepalived's log.
 */
export const mismatchedPairs: readonly (readonly [
  string,
  string,
  string,
  'one holds' | 'both hold',
  RegExp,
])[] = [
  [
    'elect one MASTER if they differ only in priority',
    renderInstance(100),
    renderInstance(90),
    'one holds',
    anything,
  ],
  [
    'both become MASTER with different VIP lists',
    renderInstance(100),
    renderBackupWithExtraVip(),
    'both hold',
    /unexpected ip number count 2, expected 1/,
  ],
  [
    'both become MASTER with different VIP lists, even with skip_check_adv_addr',
    renderInstance(100, 'skip_check_adv_addr'),
    renderBackupWithExtraVip('skip_check_adv_addr'),
    'both hold',
    anything,
  ],
  [
    'both become MASTER with different advert_int values in VRRPv2',
    renderInstance(100),
    renderInstance(90, 'advert_int 2'),
    'both hold',
    /advertisement interval mismatch/,
  ],
  [
    'elect one MASTER with different advert_int values in VRRPv3',
    renderInstance(100, 'version 3'),
    renderInstance(90, 'version 3\nadvert_int 2'),
    'one holds',
    /updated from 2000ms to 1000ms/,
  ],
  [
    'both become MASTER with different VRRP versions',
    renderInstance(100),
    renderInstance(90, 'version 3'),
    'both hold',
    /wrong version/,
  ],
  [
    'both become MASTER with different passwords',
    renderInstance(100, renderAuthenticationBlock('one')),
    renderInstance(90, renderAuthenticationBlock('two')),
    'both hold',
    /invalid passwd/,
  ],
  [
    'elect one MASTER if the passwords differ only after the eighth character',
    renderInstance(100, renderAuthenticationBlock('12345678a')),
    renderInstance(90, renderAuthenticationBlock('12345678b')),
    'one holds',
    anything,
  ],
  [
    'both become MASTER if only one uses authentication',
    renderInstance(100),
    renderInstance(90, renderAuthenticationBlock('two')),
    'both hold',
    /received a 1 auth, expecting 0/,
  ],
  [
    'both become MASTER if only one uses unicast',
    renderInstance(100),
    renderInstance(90, renderUnicastSettings('192.0.2.2', '192.0.2.1')),
    'both hold',
    anything,
  ],
  [
    'both become MASTER if one has a wrong unicast_peer',
    renderInstance(100, renderUnicastSettings('192.0.2.1', '192.0.2.9')),
    renderInstance(90, renderUnicastSettings('192.0.2.2', '192.0.2.1')),
    'both hold',
    anything,
  ],
  [
    'both become MASTER with the same mcast_src_ip',
    renderInstance(90, 'mcast_src_ip 192.0.2.1'),
    renderInstance(100, 'mcast_src_ip 192.0.2.1'),
    'both hold',
    anything,
  ],
  [
    'elect one MASTER if each also lists itself in unicast_peer',
    renderInstance(100, renderUnicastSettings('192.0.2.1', '192.0.2.1\n192.0.2.2')),
    renderInstance(90, renderUnicastSettings('192.0.2.2', '192.0.2.1\n192.0.2.2')),
    'one holds',
    anything,
  ],
  [
    'both become MASTER with different virtual router IDs',
    renderInstance(100),
    renderInstance(90, '', 52),
    'both hold',
    anything,
  ],
  [
    'elect one MASTER if only virtual_ipaddress_excluded differs',
    renderInstance(100),
    renderInstance(90, 'virtual_ipaddress_excluded {\n192.0.2.11/24\n}'),
    'one holds',
    anything,
  ],
  [
    'elect one MASTER with different passwords in VRRPv3',
    renderInstance(100, `version 3\n${renderAuthenticationBlock('one')}`),
    renderInstance(90, `version 3\n${renderAuthenticationBlock('two')}`),
    'one holds',
    anything,
  ],
  [
    'elect one MASTER if only one has a password without auth_type',
    renderInstance(100),
    renderInstance(90, 'authentication {\nauth_pass two\n}'),
    'one holds',
    anything,
  ],
  [
    'both become MASTER with passwords that are only equal as numbers',
    renderInstance(100, renderAuthenticationBlock('0111')),
    renderInstance(90, renderAuthenticationBlock('111')),
    'both hold',
    /invalid passwd/,
  ],
  [
    'both become MASTER with different multicast groups',
    renderInstance(100),
    `global_defs {\nvrrp_mcast_group4 224.0.0.81\n}\n${renderInstance(90)}`,
    'both hold',
    anything,
  ],
];

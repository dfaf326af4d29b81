import { expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseKeepalivedConf } from './understand-text.ts';

it.each<[Release, string, string, string]>([
  // In these cases, the keyword comes from another Keepalived release and has a different name in the given release.
  ['2.0.20', '', 'track_file chk {\nfile /run/chk\n}', 'vrrp_track_file'],
  ['1.4.5', 'global_defs', 'enable_snmp_vrrp', 'enable_snmp_keepalived'],
  ['2.2.2', 'global_defs', 'vrrp_garp_extra_if 5', 'vrrp_vmac_garp_intvl'],
  ['2.1.5', 'global_defs', 'lvs_flush_on_stop', 'lvs_flush_onstop'],
  ['2.1.5', 'global_defs', 'checker_process_name x', 'lvs_process_name'],
  ['2.0.20', 'global_defs', 'bfd_rlimit_rttime 9', 'bfd_rlimit_rtime'],
  ['1.4.5', 'vrrp_sync_group G', 'sync_group_tracking_weight', 'global_tracking'],
  ['2.2.2', 'vrrp_instance A', 'garp_extra_if 5', 'vmac_garp_intvl'],
  ['2.2.8', 'vrrp_instance A', 'thread_timer_expired 9', 'timer_expired_backup'],
  // In these cases, the keyword belongs in another block and has a different name in the block where it is used.
  ['2.2.8', 'vrrp_instance A', 'vrrp_strict', 'strict_mode'],
  ['2.2.8', 'vrrp_instance A', 'vrrp_garp_master_delay 9', 'garp_master_delay'],
  ['2.2.8', 'global_defs', 'garp_master_delay 9', 'vrrp_garp_master_delay'],
  ['2.2.8', '', 'track_script chk {\nscript /usr/bin/chk\n}', 'vrrp_script'],
  ['2.2.8', '', 'track_process chk {\nprocess nginx\n}', 'vrrp_track_process'],
  ['2.2.8', 'vrrp_sync_group G', 'bfd_instance {\nchk\n}', 'track_bfd'],
])(
  'for Keepalived %s and the block "%s", %j gets the suggested keyword %s',
  (release, block, lines, name) => {
    const { diagnostics } = parseKeepalivedConf(block === '' ? lines : `${block} {\n${lines}\n}`, release);
    expect(diagnostics.flatMap(({ suggestion }) => suggestion?.text ?? [])).toEqual([name]);
  },
);

it.each([
  ['priority 9', 'global_defs'],
  ['script /usr/bin/chk', 'global_defs'],
  ['vrrp_script chk {\nscript /usr/bin/chk\n}', 'vrrp_instance A'],
])('the misplaced line %j in %s is reported without a suggested keyword', (lines, block) => {
  const { diagnostics } = parseKeepalivedConf(`${block} {\n${lines}\n}`);
  expect(diagnostics.length).toBeGreaterThan(0);
  expect(diagnostics.flatMap(({ suggestion }) => suggestion?.text ?? [])).toEqual([]);
});

it.each<[Release, string[]]>([
  ['2.0.20', ['KP150']],
  ['2.1.0', []],
])('a tracked track_file block in Keepalived %s causes only the messages %j', (release, codes) => {
  const tracking = renderVrrpInstance({ lines: 'track_file {\nchk\n}' });
  expect(parseKeepalivedConf(`track_file chk {\nfile /run/chk\n}\n${tracking}`, release).codes).toEqual(
    codes,
  );
});

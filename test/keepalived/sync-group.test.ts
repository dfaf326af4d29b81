import { describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseKeepalivedConf } from './understand-text.ts';

const script = 'vrrp_script chk {\nscript "/bin/check"\nweight -20\n}';

describe('a sync group', () => {
  it('sets its tracking weights to 0, with a message, if a member is the address owner', () => {
    const group =
      'vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\ntrack_script {\nchk\n}\ntrack_interface {\neth1 weight 5\n}\n}';
    const parseGroupWithMemberLines = (lines: string) =>
      parseKeepalivedConf(
        [script, group, renderVrrpInstance(), renderVrrpInstance({ id: 2, lines })].join('\n'),
      );
    const listGroupTrackingWeights = ({ value }: ReturnType<typeof parseGroupWithMemberLines>) =>
      value.syncGroups.flatMap(({ trackScripts, trackInterfaces }) =>
        [...trackScripts, ...trackInterfaces].map(({ weight }) => weight),
      );
    expect(listGroupTrackingWeights(parseGroupWithMemberLines('priority 120'))).toEqual([-20, 5]);
    expect(listGroupTrackingWeights(parseGroupWithMemberLines('priority 255'))).toEqual([0, 0]);
    expect(parseGroupWithMemberLines('priority 255').codes).toContain('KP107');
  });

  it('skips a second group block and all lines after it, with a message', () => {
    const group = 'vrrp_sync_group G {\ngroup {\nVI_1\n}\ngroup {\nVI_2\n}\nnotify_master /bin/lost\n}';
    const { value, codes } = parseKeepalivedConf(
      [group, renderVrrpInstance(), renderVrrpInstance({ id: 2 })].join('\n'),
    );
    expect(value.syncGroups).toMatchObject([{ name: 'G', members: ['VI_1'], notifyScripts: [] }]);
    expect(value.instances.map(({ name }) => name)).toEqual(['VI_1', 'VI_2']);
    expect(codes).toContain('KP105');
  });

  it('uses the second group block if the first one is empty', () => {
    const group = 'vrrp_sync_group G {\ngroup {\n}\ngroup {\nVI_2\n}\n}';
    const { value } = parseKeepalivedConf([group, renderVrrpInstance({ id: 2 })].join('\n'));
    expect(value.syncGroups[0]?.members).toEqual(['VI_2']);
  });
});

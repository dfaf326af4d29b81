import { describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseKeepalivedConf } from './understand-text.ts';

const instance = renderVrrpInstance();
const unclosed = 'vrrp_script a {\nscript "/bin/a"\nvrrp_script b {\nscript "/bin/b"\n}';

describe('the VRRP process of Keepalived', () => {
  it.each([
    ['an instance', instance],
    ['an instance after a closed block', `vrrp_script a {\nscript "/bin/a"\n}\n${instance}`],
    ['an instance inside an unknown block', `unheard_of {\n${instance}\n}`],
    [
      'static_ipaddress before an unclosed block',
      `static_ipaddress {\n10.0.0.1/24 dev eth0\n}\n${unclosed}\n${instance}`,
    ],
    ['a block in global_defs', `global_defs {\nnotification_email {\nx\n}\nrouter_id y\n}\n${instance}`],
    ['an unknown block in global_defs', `global_defs {\nunheard_of {\nx\n}\nrouter_id y\n}\n${instance}`],
    ['a virtual_server_group without a block', `virtual_server_group G\n${instance}`],
  ])('is predicted to start if the file has %s', (_, text) => {
    const { value, codes } = parseKeepalivedConf(text);
    expect(value.instances.map(({ name }) => name)).toEqual(['VI_1']);
    expect(codes).not.toContain('KP121');
  });

  it.each([
    ['in a script block that is not closed', `${unclosed}\n${instance}`],
    ['in global_defs that has no brace', `global_defs\n${instance}`],
  ])('is reported as not starting if the only instance is %s', (_, text) => {
    expect(parseKeepalivedConf(text).codes).toContain('KP121');
  });

  it('that does not start suppresses the error about an invalid virtual_router_id', () => {
    const broken = instance.replace('virtual_router_id 1', 'virtual_router_id 300');
    expect(parseKeepalivedConf(`${unclosed}\n${broken}`).codes).not.toContain('KP106');
  });
});

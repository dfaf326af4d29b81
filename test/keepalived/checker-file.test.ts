import { describe, expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import { virtualServerToJson } from '../../src/emit/config-document.ts';
import { buildLvsOnlyKeepalivedConf } from '../../src/keepalived/lvs/checker-file.ts';
import type { NodeConfiguration } from '../../src/keepalived/node-configuration.ts';
import { fixtureSubjects } from '../laws/subjects.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseKeepalivedConf } from './understand-text.ts';

const buildVirtualServerBlock = (lines: string) =>
  `virtual_server 198.51.100.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\n${lines}\n}\n`;
const realServerBlock = 'real_server 198.51.100.2 80 {\n}';

function extractLvsConfiguration(text: string, release: Release = '2.2.7') {
  const file = buildLvsOnlyKeepalivedConf(parseKeepalivedConf(text, release).value);
  if (!file) throw new Error('nothing to balance');
  return file;
}

describe('the generated keepalived-checker.conf', () => {
  it('is not created if the only virtual server has no real server', () => {
    expect(
      buildLvsOnlyKeepalivedConf(parseKeepalivedConf(buildVirtualServerBlock('')).value),
    ).toBeUndefined();
  });

  it('omits VRRP instances, and the global_defs lines that only VRRP uses', () => {
    const text = `global_defs {\nrouter_id lb\nvrrp_version 3\n}\n${renderVrrpInstance({ lines: 'authentication {\nauth_pass secret\n}' })}${buildVirtualServerBlock(realServerBlock)}`;
    expect(extractLvsConfiguration(text).text).toBe(
      `global_defs {
    router_id lb
}
virtual_server 198.51.100.1 80 {
    protocol TCP
    lb_algo rr
    lb_kind NAT
    real_server 198.51.100.2 80 {
    }
}
`,
    );
  });

  it('omits reload_check_config, with which Keepalived would refuse an update', () => {
    const text = `global_defs {\nreload_check_config\n}\n${buildVirtualServerBlock(realServerBlock)}`;
    expect(extractLvsConfiguration(text).text).not.toContain('reload_check_config');
  });

  it('contains only the track_file blocks that a FILE_CHECK uses', () => {
    const check = 'real_server 198.51.100.2 80 {\nFILE_CHECK {\ntrack_file used\n}\n}';
    const text = `track_file used {\nfile /run/a\n}\ntrack_file other {\nfile /run/b\n}\n${buildVirtualServerBlock(check)}`;
    expect(extractLvsConfiguration(text).text).toContain('track_file used {\n    file /run/a\n}\n');
    expect(extractLvsConfiguration(text).text).not.toContain('other');
  });

  it('has variables substituted, and omits unknown keywords and real servers that Keepalived drops', () => {
    const text = `$TO=198.51.100.3\n${buildVirtualServerBlock(`typo 1\nreal_server $TO 80 {\n}\nreal_server fd00::1 80 {\n}`)}`;
    const { text: written } = extractLvsConfiguration(text);
    expect(written).toContain('real_server 198.51.100.3 80 {');
    expect(written).not.toMatch(/typo|fd00|\$/);
  });

  it('includes a separate secret file instead of the SSL password', () => {
    const { text, password } = extractLvsConfiguration(
      `SSL {\npassword geheim\nkey /etc/key\n}\n${buildVirtualServerBlock(realServerBlock)}`,
    );
    expect(text).toContain(
      'SSL {\n    include /etc/keepalived/keepalived-checker.secret\n    key /etc/key\n}',
    );
    expect(text).not.toMatch(/geheim|password/);
    expect(password?.keywords).toEqual(['SSL', 'password']);
  });

  it('has lvs_sync_daemon without the instance name, keeps its sync ID, and omits the line for 1.4.5', () => {
    const buildConfiguration = (words: string) =>
      `global_defs {\nlvs_sync_daemon ${words}\n}\n${renderVrrpInstance({ name: 'V', id: 5 })}${buildVirtualServerBlock(realServerBlock)}`;
    expect(extractLvsConfiguration(buildConfiguration('eth1 V')).text).toContain(
      'lvs_sync_daemon eth1 id 5\n',
    );
    expect(extractLvsConfiguration(buildConfiguration('eth1 V 9')).text).toContain(
      'lvs_sync_daemon eth1 id 9\n',
    );
    expect(extractLvsConfiguration(buildConfiguration('eth1 inst V ttl 3 id 7')).text).toContain(
      'lvs_sync_daemon eth1 ttl 3 id 7\n',
    );
    expect(extractLvsConfiguration(buildConfiguration('eth1')).text).toContain('lvs_sync_daemon eth1\n');
    expect(extractLvsConfiguration(buildConfiguration('eth1 V'), '1.4.5').text).not.toContain(
      'lvs_sync_daemon',
    );
  });

  it('turns lvs_sync_daemon_interface into lvs_sync_daemon, unless global_defs already has one', () => {
    const buildConfiguration = (globals: string) =>
      `${globals}${renderVrrpInstance({ id: 5, lines: 'lvs_sync_daemon_interface eth1' })}${buildVirtualServerBlock(realServerBlock)}`;
    expect(extractLvsConfiguration(buildConfiguration('')).text).toMatch(
      /^global_defs \{\n {4}lvs_sync_daemon eth1 id 5\n\}\n/,
    );
    const global = extractLvsConfiguration(
      buildConfiguration('global_defs {\nlvs_sync_daemon eth2\n}\n'),
    ).text;
    expect(global).toContain('lvs_sync_daemon eth2\n');
    expect(global).not.toContain('eth1');
    expect(extractLvsConfiguration(buildConfiguration(''), '1.4.5').text).not.toContain('lvs_sync_daemon');
  });

  it('does not indent a line that is close to the length limit of Keepalived', () => {
    const path = `/${'a'.repeat(980)}`;
    const check = `real_server 198.51.100.2 80 {\nHTTP_GET {\nurl {\npath ${path}\n}\n}\n}`;
    expect(extractLvsConfiguration(buildVirtualServerBlock(check)).text).toContain(`\npath ${path}\n`);
  });

  it('keeps the backslash before a # in global_defs', () => {
    const { text } = extractLvsConfiguration(
      `global_defs {\nrouter_id a\\#b\n}\n${buildVirtualServerBlock(realServerBlock)}`,
    );
    expect(text).toContain('router_id a\\#b\n');
  });

  it('parses to the same virtual servers as the original configuration, in all fixtures', () => {
    const serialiseVirtualServers = (configuration: NodeConfiguration) =>
      configuration.virtualServers.map(virtualServerToJson);
    let compared = 0;
    for (const { name, input } of fixtureSubjects) {
      for (const { path } of input.nodes) {
        const content = input.files.read(path);
        if (content.kind !== 'text') continue;
        const original = parseKeepalivedConf(content.text).value;
        const file = buildLvsOnlyKeepalivedConf(original);
        if (!file) continue;
        compared++;
        expect(serialiseVirtualServers(parseKeepalivedConf(file.text).value), `${name}: ${path}`).toEqual(
          serialiseVirtualServers(original),
        );
      }
    }
    expect(compared).toBeGreaterThan(3);
  });
});

import { describe, expect, it } from 'vitest';
import { parseKeepalivedConf } from './understand-text.ts';

const realServer = 'real_server 192.0.2.2 80 {\n}';
const requiredLines = `protocol TCP\nlb_algo rr\nlb_kind NAT`;

/**
 * Parses a minimal valid virtual_server block with extra lines. Returns the virtual server, the messages and the
 * ignored directives.
 */
function parseVirtualServerWithLines(lines: string, head = '192.0.2.1 80', before = '') {
  const text = `${before}\nvirtual_server ${head} {\n${requiredLines}\n${lines}\n${realServer}\n}`;
  const { value, diagnostics } = parseKeepalivedConf(text);
  const [server] = value.virtualServers;
  if (!server) throw new Error('no virtual server');
  return {
    server,
    said: diagnostics.map(({ code, summary }) => `${code} ${summary}`),
    ignored: [...value.ignored.keys()].map(({ path }) => path.replace(/^.*?\//, '')),
  };
}

describe('a virtual server', () => {
  it('keeps persistence_engine, and truncates it to 15 characters with a message', () => {
    expect(parseVirtualServerWithLines('persistence_engine sip').server.persistenceEngine).toBe('sip');
    const long = parseVirtualServerWithLines('persistence_engine sixteen-letters-1');
    expect(long.server.persistenceEngine).toBe('sixteen-letters');
    expect(long.said).toEqual(['KP107 persistence_engine sixteen-letters-1: longer than 15 characters']);
  });

  it('without lb_kind, protocol and lb_algo gets a message about each default', () => {
    const { diagnostics } = parseKeepalivedConf(`virtual_server 192.0.2.1 80 {\n${realServer}\n}`);
    expect(diagnostics.map(({ code, summary }) => `${code} ${summary}`)).toEqual([
      'KP132 virtual_server 192.0.2.1 80 has no lb_kind: Keepalived uses NAT',
      'KP132 virtual_server 192.0.2.1 80 has no protocol: Keepalived uses UDP',
      'KP132 virtual_server 192.0.2.1 80 has no lb_algo: Keepalived uses wlc',
    ]);
  });

  it('that is complete and valid causes no message and has no ignored line', () => {
    expect(parseVirtualServerWithLines('delay_loop 5\nquorum 1\npersistence_timeout 50')).toMatchObject({
      said: [],
      ignored: [],
    });
  });

  it('records and reports the lines that have no effect', () => {
    const { ignored, said } = parseVirtualServerWithLines(
      'sh-port\nops\nhashed\nsorry_server_inhibit\nsorry_server 192.0.2.9 80',
    );
    expect(ignored.sort()).toEqual(['hashed', 'ops', 'sh-port', 'sorry_server_inhibit']);
    expect(said.map((text) => text.slice(0, 5)).sort()).toEqual(['KP131', 'KP133', 'KP133']);
  });

  it('with an unreachable quorum gets a lower quorum and hysteresis, with messages', () => {
    const { server, said } = parseVirtualServerWithLines('quorum 3\nhysteresis 2');
    expect(server).toMatchObject({ quorum: 1, hysteresis: 0 });
    expect(said).toEqual([
      'KP131 quorum 3 is higher than the sum of the weights: Keepalived uses 1',
      'KP131 hysteresis 2 is not below the quorum of 1: Keepalived uses 0',
    ]);
  });

  it('drops and reports real servers that are duplicates, of the other family or without an IP address', () => {
    const { server, said, ignored } = parseVirtualServerWithLines(
      'real_server fd00::2 80 {\n}\nreal_server 192.0.2.2 80 {\n}\nreal_server web 80 {\nweight 3\n}',
    );
    expect(server.realServers).toHaveLength(1);
    expect(said).toHaveLength(3);
    expect(said.every((text) => text.startsWith('KP130 '))).toBe(true);
    expect(ignored).toContain('real_server web 80/weight');
  });

  it('resolves its virtual_server_group to the address ranges of the group', () => {
    const { server } = parseVirtualServerWithLines(
      '',
      'group WEB',
      'virtual_server_group WEB {\n192.0.2.10-12 80\n}',
    );
    expect(server.service).toMatchObject({
      kind: 'group',
      group: { name: 'WEB', ranges: [{ first: { text: '192.0.2.10' }, last: { text: '192.0.2.12' } }] },
    });
  });

  it('with "group" or "fwmark" but no value is reported as crashing Keepalived', () => {
    const collectCodesForServerHeader = (head: string) =>
      parseKeepalivedConf(`virtual_server ${head} {\n${realServer}\n}`).codes;
    expect(collectCodesForServerHeader('group')).toEqual(['KP135']);
    expect(collectCodesForServerHeader('fwmark')).toEqual(['KP135']);
  });

  it('passes its port to a real server without one, and port 0 if it uses fwmark', () => {
    const listRealServerPorts = (head: string, kind: string) => {
      const text = `virtual_server ${head} {\nlb_algo rr\nlb_kind ${kind}\nreal_server 192.0.2.2 {\n}\n}`;
      return parseKeepalivedConf(text).value.virtualServers[0]?.realServers.map(({ port }) => port);
    };
    expect(listRealServerPorts('192.0.2.1 80', 'NAT')).toEqual([80]);
    expect(listRealServerPorts('fwmark 5', 'DR')).toEqual([0]);
  });
});

describe('the SSL block', () => {
  it('records its password as a secret and keeps it out of the SSL settings', () => {
    const { value } = parseKeepalivedConf('SSL {\npassword sesame-open\ncertificate /etc/client.pem\n}');
    expect(JSON.stringify(value.sslClient)).not.toContain('sesame');
    expect(value.secrets).toEqual(['sesame-open']);
  });
});

import { describe, expect, it } from 'vitest';
import { parseKeepalivedConf } from './understand-text.ts';

/** Parses a real_server block with these lines, and returns its checkers, the messages and the ignored directives. */
function parseRealServerCheckers(lines: string, before = '') {
  const text = `${before}\nvirtual_server 192.0.2.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\nreal_server 192.0.2.2 80 {\n${lines}\n}\n}`;
  const { value, diagnostics } = parseKeepalivedConf(text);
  return {
    checkers: value.virtualServers.flatMap(({ realServers }) =>
      realServers.flatMap((realServer) => realServer.checkers),
    ),
    said: diagnostics.map(({ code, summary }) => `${code} ${summary}`),
    ignored: [...value.ignored.keys()].map(({ directive }) => directive.text),
  };
}

describe('a UDP_CHECK', () => {
  const parseUdpCheck = (line: string) => parseRealServerCheckers(`UDP_CHECK {\n${line}\n}`).checkers[0];

  it('reads its payload as hex bytes, accepts single digits, and drops an invalid payload', () => {
    expect(parseUdpCheck('payload 00 fF a b0c')).toMatchObject({ payload: '00ff0ab00c' });
    expect(parseUdpCheck('payload "0 1"')).toMatchObject({ payload: '0001' });
    expect(parseUdpCheck('payload 0g')).toHaveProperty('payload', undefined);
    expect(parseUdpCheck('payload 0x')).toHaveProperty('payload', undefined);
  });

  it('reads require_reply with X as a wildcard digit, and a default length of 0 to 255 bytes', () => {
    expect(parseUdpCheck('require_reply 0X fx')).toMatchObject({
      reply: { pattern: '0xfx', maxLength: 255 },
    });
    expect(parseUdpCheck('require_reply')).toHaveProperty('reply', { minLength: 0, maxLength: 255 });
    expect(parseUdpCheck('payload 00')).toHaveProperty('reply', undefined);
  });

  it('is reported if min_reply_length exceeds the maximum reply length', () => {
    const { said } = parseRealServerCheckers('UDP_CHECK {\nrequire_reply\nmin_reply_length 300\n}');
    expect(said).toEqual(['KP131 no reply is between 300 and 255 bytes long']);
  });
});

describe('an HTTP_GET or SSL_GET check', () => {
  const parseHttpCheckUrl = (lines: string) =>
    parseRealServerCheckers(`HTTP_GET {\nurl {\npath /\n${lines}\n}\n}`);

  it('keeps valid regex_options and reports unknown ones', () => {
    const { checkers, said } = parseHttpCheckUrl(
      'regex ok\nregex_options caseless greedy\nregex_options utf',
    );
    expect(checkers).toMatchObject([{ urls: [{ regex: { pattern: 'ok', options: ['caseless', 'utf'] } }] }]);
    expect(said).toEqual(['KP107 regex_options greedy: not an option that Keepalived knows']);
  });

  it('ignores and reports regex settings if the url has no regex', () => {
    const { checkers, ignored, said } = parseHttpCheckUrl('regex_no_match\nregex_min_offset 4');
    expect(checkers[0]).toHaveProperty(['urls', 0, 'regex'], undefined);
    expect(ignored).toEqual(['regex_no_match', 'regex_min_offset 4']);
    expect(said).toHaveLength(2);
  });

  it('merges status_code values into ranges and reports invalid codes', () => {
    const { checkers, said } = parseHttpCheckUrl('status_code 203 200-202 7 301');
    expect(checkers).toMatchObject([
      {
        urls: [
          {
            statusCodes: [
              { first: 200, last: 203 },
              { first: 301, last: 301 },
            ],
          },
        ],
      },
    ]);
    expect(said).toEqual(['KP107 status_code 7: not a code or range from 100 to 599']);
  });

  it('without a url is reported and ignored, with all its lines', () => {
    const { checkers, said, ignored } = parseRealServerCheckers('SSL_GET {\nconnect_port 443\n}');
    expect(checkers).toEqual([]);
    expect(said).toEqual(['KP134 this SSL_GET is ignored: it has no url with a path']);
    expect(ignored).toEqual(['SSL_GET', 'connect_port 443']);
  });
});

describe('a health check of a real server', () => {
  it('inherits its settings from the real server, and then from the virtual server', () => {
    const text =
      'virtual_server 192.0.2.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\ndelay_loop 7\nretry 4\nalpha\nreal_server 192.0.2.2 80 {\nretry 5\nTCP_CHECK {\n}\nTCP_CHECK {\nalpha no\nretry 0\n}\n}\nwarmup 1\n}';
    const [server] = parseKeepalivedConf(text).value.virtualServers;
    expect(server?.realServers[0]?.checkers).toMatchObject([
      { delayLoopMs: 7000, retry: 5, warmupMs: 1000, delayBeforeRetryMs: 1000, alpha: true },
      { delayLoopMs: 7000, retry: 0, warmupMs: 1000, alpha: false },
    ]);
  });

  it('is ignored and reported if its track_file or bfd_instance is not defined earlier', () => {
    const checks = 'FILE_CHECK {\ntrack_file load\n}\nBFD_CHECK {\nname router\n}';
    const before = 'track_file load {\nfile /tmp/load\n}\nbfd_instance router {\nneighbor_ip 192.0.2.9\n}';
    expect(parseRealServerCheckers(checks, before).checkers).toMatchObject([
      { trackFile: 'load' },
      { bfdInstance: 'router' },
    ]);
    expect(parseRealServerCheckers(checks).said).toEqual([
      'KP107 track_file load: no track_file of this name is defined before',
      'KP134 this FILE_CHECK is ignored: it has no track_file that is defined before',
      'KP134 this BFD_CHECK is ignored: no bfd_instance router is defined before',
    ]);
  });

  it('is dropped if its bfd_instance is restricted to VRRP', () => {
    const before = 'bfd_instance router {\nneighbor_ip 192.0.2.9\nvrrp\n}';
    expect(parseRealServerCheckers('BFD_CHECK {\nname router\n}', before).checkers).toEqual([]);
  });

  it('loses the arguments of an unquoted misc_path, with a message', () => {
    const { checkers, said } = parseRealServerCheckers('MISC_CHECK {\nmisc_path /usr/bin/check -p 80\n}');
    expect(checkers).toMatchObject([{ argv: ['/usr/bin/check'] }]);
    expect(said).toContain('KP113 MISC_CHECK runs only /usr/bin/check');
  });
});

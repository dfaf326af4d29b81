import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { buildLdirectordFiles } from '../../src/mapping/lvs/ldirectord-files.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

function generateLdirectordFiles(text: string) {
  const { virtualServers, directives } = parseKeepalivedConf(text).value;
  return buildLdirectordFiles(virtualServers, directives);
}

const buildVirtualServer = (lines: string, head = 'virtual_server 198.51.100.1 80') =>
  `${head} {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\n${lines}\n}\n`;
const buildRealServer = (check: string, address = '198.51.100.2 80') =>
  `real_server ${address} {\n${check}\n}`;
const buildHttpGetCheck = (lines: string) => `HTTP_GET {\nurl {\n${lines}\n}\n}`;

/**
 * Generates ldirectord.cf for a configuration with one virtual server. Returns the options of its `virtual=` section.
 */
function getVirtualSectionLines(text: string): string[] {
  return generateLdirectordFiles(text)
    .text.split('\n')
    .filter((line) => line.startsWith('    '))
    .map((line) => line.trim());
}

const listUnsupportedKeywords = (text: string) =>
  generateLdirectordFiles(text).losses.map(({ directive }) => directive.directive.words[0].value);

describe('the generated ldirectord.cf', () => {
  it.each([
    ['TCP_CHECK', buildRealServer('TCP_CHECK {\n}'), ['checktype=connect']],
    [
      'connect_port',
      buildRealServer('TCP_CHECK {\nconnect_port 8080\n}'),
      ['checktype=connect', 'checkport=8080'],
    ],
    [
      'HTTP_GET',
      buildRealServer(buildHttpGetCheck('path /a')),
      ['checktype=negotiate', 'service=http', 'request="/a"'],
    ],
    ['PING_CHECK', buildRealServer('PING_CHECK {\n}'), ['checktype=ping', 'checkcount=1']],
    ['SMTP_CHECK', buildRealServer('SMTP_CHECK {\n}'), ['checktype=negotiate', 'service=smtp']],
    ['a real server without a check', buildRealServer(''), ['checktype=on']],
    [
      'a caseless regex',
      buildRealServer(buildHttpGetCheck('path /\nregex ^ok\nregex_options caseless')),
      ['receive="(?i)^ok"'],
    ],
    [
      'regex_no_match',
      buildRealServer(buildHttpGetCheck('path /\nregex bad\nregex_no_match')),
      ['receive="\\A(?![\\s\\S]*(?:bad))"'],
    ],
    [
      'uthreshold and lthreshold',
      `${buildRealServer('uthreshold 9\nlthreshold 2')}`,
      ['real=198.51.100.2:80 masq 1 l:2 u:9'],
    ],
    ['a sorry server', `sorry_server 127.0.0.1 81\n${buildRealServer('')}`, ['fallback=127.0.0.1:81 masq']],
    ['inhibit_on_failure', `inhibit_on_failure\n${buildRealServer('')}`, ['quiescent=yes']],
  ])('translates %s without loss', (_, lines, expected) => {
    expect(getVirtualSectionLines(buildVirtualServer(lines))).toEqual(expect.arrayContaining(expected));
    expect(listUnsupportedKeywords(buildVirtualServer(lines))).toEqual([]);
  });

  it('rounds times up to whole seconds, and turns retry 3 into failurecount=4', () => {
    const check = 'TCP_CHECK {\nconnect_timeout 2.5\nretry 3\ndelay_loop 1.2\n}';
    expect(getVirtualSectionLines(buildVirtualServer(buildRealServer(check)))).toEqual(
      expect.arrayContaining(['checkinterval=2', 'checktimeout=3', 'failurecount=4']),
    );
  });

  it.each([
    ['the virtual_server by default', '', '', '', 'v.example'],
    ['the real_server in preference to the virtual_server', 'virtualhost r.example', '', '', 'r.example'],
    [
      'the check in preference to the real_server',
      'virtualhost r.example',
      'virtualhost c.example',
      '',
      'c.example',
    ],
    [
      'the url in preference to all others',
      'virtualhost r.example',
      'virtualhost c.example',
      'virtualhost u.example',
      'u.example',
    ],
  ])('takes the Host header from %s, as Keepalived does', (_, ofServer, ofCheck, ofPage, host) => {
    const check = `HTTP_GET {\n${ofCheck}\nurl {\npath /\n${ofPage}\n}\n}`;
    const text = buildVirtualServer(`virtualhost v.example\n${buildRealServer(`${ofServer}\n${check}`)}`);
    expect(getVirtualSectionLines(text)).toContain(`virtualhost="${host}"`);
    expect(listUnsupportedKeywords(text)).toEqual([]);
  });

  it('loses a virtualhost that only one real server has, and records the loss', () => {
    const [plain, own] = [
      buildRealServer(buildHttpGetCheck('path /')),
      `virtualhost r.example\n${buildHttpGetCheck('path /')}`,
    ];
    const text = buildVirtualServer(
      `virtualhost v.example\n${plain}\n${buildRealServer(own, '198.51.100.3 80')}`,
    );
    expect(getVirtualSectionLines(text)).toContain('virtualhost="v.example"');
    expect(listUnsupportedKeywords(text)).toEqual(['HTTP_GET', 'virtualhost']);
  });

  it('has one section for each address of a virtual_server_group, and protocol=fwm for a fwmark', () => {
    const group = 'virtual_server_group G {\n198.51.100.8-10 80\nfwmark 7 inet\n}\n';
    const { text } = generateLdirectordFiles(
      group + buildVirtualServer(buildRealServer(''), 'virtual_server group G'),
    );
    expect(text.match(/^virtual=.*$/gm)).toEqual([
      ...['virtual=198.51.100.8:80', 'virtual=198.51.100.9:80', 'virtual=198.51.100.10:80', 'virtual=7'],
    ]);
    expect(text.match(/protocol=.*/g)).toEqual([
      ...['protocol=tcp', 'protocol=tcp', 'protocol=tcp', 'protocol=fwm'],
    ]);
  });

  it.each([
    [
      'a group with more services',
      '198.51.100.1 80\n198.51.100.1 81',
      ['198.51.100.1:80', '198.51.100.1:81'],
    ],
    ['a group with only that service', '198.51.100.1 80', ['198.51.100.1:80']],
  ])('lists a duplicate virtual service only once if it is also in %s', (_, ranges, services) => {
    const group = `virtual_server_group G {\n${ranges}\n}\n`;
    const text =
      buildVirtualServer(buildRealServer('')) +
      group +
      buildVirtualServer(buildRealServer(''), 'virtual_server group G');
    expect(generateLdirectordFiles(text).text.match(/(?<=^virtual=).*$/gm)).toEqual(services);
    expect(listUnsupportedKeywords(text)).toEqual(['virtual_server']);
    // Change the first virtual server to UDP. It is then no longer a duplicate of the TCP one, so nothing is lost.
    expect(listUnsupportedKeywords(text.replace('TCP', 'UDP'))).toEqual([]);
  });

  it.each([
    [
      'SCTP',
      'virtual_server 198.51.100.1 80 {\nprotocol SCTP\nlb_algo rr\nlb_kind NAT\nreal_server 198.51.100.2 80 {\n}\n}',
    ],
    [
      'a real server of the other address family',
      'virtual_server 198.51.100.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind TUN\nreal_server fd00::2 80 {\n}\n}',
    ],
  ])('refuses a virtual server with %s', (_, text) => {
    expect(generateLdirectordFiles(text).refused).toHaveLength(1);
  });

  it.each([
    ['alpha', 'alpha'],
    ['omega', 'omega'],
    ['ha_suspend', 'ha_suspend'],
    ['quorum 2\nweight 2', 'quorum'],
    ['lb_kind TUN type gre', 'lb_kind'],
  ])('records a loss for the virtual_server lines %j', (lines, keyword) => {
    expect(
      listUnsupportedKeywords(
        buildVirtualServer(`${lines}\n${buildRealServer('')}\n${buildRealServer('', '198.51.100.3 80')}`),
      ),
    ).toContain(keyword);
  });

  it.each([
    [buildHttpGetCheck('path /\ndigest 0123456789abcdef0123456789abcdef'), 'digest'],
    [buildHttpGetCheck('path /\nstatus_code 301'), 'status_code'],
    [`${buildHttpGetCheck('path /')}\nTCP_CHECK {\n}`, 'TCP_CHECK'],
    ['TCP_CHECK {\nbindto 198.51.100.9\n}', 'bindto'],
    ['TCP_CHECK {\ndelay_before_retry 3\n}', 'delay_before_retry'],
    ['MISC_CHECK {\nmisc_path /bin/true\nmisc_dynamic\n}', 'misc_dynamic'],
    ['DNS_CHECK {\ntype SOA\nname example.com\n}', 'DNS_CHECK'],
    ['notify_up /bin/true', 'notify_up'],
    [buildHttpGetCheck('path "/a#b"'), 'path'],
  ])('records a loss for the real_server lines %j', (check, keyword) => {
    expect(listUnsupportedKeywords(buildVirtualServer(buildRealServer(check)))).toContain(keyword);
  });
});

describe('with --lvs ldirectord,', () => {
  const translateForLdirectord = (text: string) => {
    const vip = renderVrrpInstance({ addresses: ['198.51.100.1/24'] });
    const { plan, diagnostics } = translateNodes({ n1: vip + text, n2: vip + text }, { lvs: 'ldirectord' });
    if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
    const outcomesBelow = (block: string) =>
      [...new Set(plan.fates.filter(({ path }) => path.includes(block)).map(({ fate }) => fate))].sort();
    return { plan, diagnostics, outcomesBelow };
  };
  const commands = 'quorum_up "/etc/up.sh"\nquorum_down "/etc/down.sh"';
  const quorumFile = 'ldirectord-quorum';

  it.each([
    ['a fwmark', buildVirtualServer(`${commands}\n${buildRealServer('')}`, 'virtual_server fwmark 8'), 0],
    [
      'a group with only a fwmark',
      `virtual_server_group G {\nfwmark 7\n}\n${buildVirtualServer(`${commands}\n${buildRealServer('')}`, 'virtual_server group G')}`,
      0,
    ],
    [
      'a group with an address and a fwmark',
      `virtual_server_group G {\n198.51.100.1 80\nfwmark 7\n}\n${buildVirtualServer(`${commands}\n${buildRealServer('')}`, 'virtual_server group G')}`,
      1,
    ],
  ])(
    'quorum_up and quorum_down are approximate for %s, and run only for address services',
    (_, text, expectedCount) => {
      const { plan, outcomesBelow } = translateForLdirectord(text);
      expect(outcomesBelow('quorum_up')).toEqual(['approximate']);
      expect(outcomesBelow('quorum_down')).toEqual(['approximate']);
      const own = plan.files.filter(({ node }) => node === 'n1');
      const cf = own.find(({ path }) => path.endsWith('.cf'))?.content ?? '';
      expect(cf.match(/fallbackcommand/g) ?? []).toHaveLength(expectedCount);
      expect(own.filter(({ path }) => path.endsWith(quorumFile))).toHaveLength(expectedCount);
    },
  );

  it('every line is approximate if real servers mix SSL_GET and MISC_CHECK', () => {
    const tls = `SSL_GET {\nurl {\npath /a\ndigest 0123456789abcdef0123456789abcdef\nstatus_code 200\nregex ok\n}\nvirtualhost w.x\nconnect_ip 198.51.100.7\nenable_sni\n}`;
    const misc = 'MISC_CHECK {\nmisc_path /bin/true\nuser nobody\n}';
    const { outcomesBelow } = translateForLdirectord(
      buildVirtualServer(`${buildRealServer(tls)}\n${buildRealServer(misc, '198.51.100.3 80')}`),
    );
    expect(outcomesBelow('SSL_GET')).toEqual(['approximate']);
    expect(outcomesBelow('MISC_CHECK')).toEqual(['approximate']);
  });

  it('among mixed checks, TCP_CHECK is equivalent, but MISC_CHECK and an unchecked server are approximate', () => {
    const misc = buildRealServer('MISC_CHECK {\nmisc_path /bin/true\n}');
    const { outcomesBelow } = translateForLdirectord(
      buildVirtualServer(
        [
          misc,
          buildRealServer('', '198.51.100.3 80'),
          buildRealServer('TCP_CHECK {\n}', '198.51.100.4 80'),
        ].join('\n'),
      ),
    );
    expect(outcomesBelow('198.51.100.3 80')).toEqual(['approximate']);
    expect(outcomesBelow('TCP_CHECK')).toEqual(['equivalent']);
    expect(outcomesBelow('MISC_CHECK')).toEqual(['approximate']);
  });

  it('the SSL block is manual if an SSL_GET uses it, and otherwise not-needed', () => {
    const certificate = 'SSL {\npassword geheim\nca /etc/ca\ncertificate /etc/cert\nkey /etc/key\n}\n';
    const tls = translateForLdirectord(
      certificate + buildVirtualServer(buildRealServer('SSL_GET {\nurl {\npath /\n}\n}')),
    );
    const ofTls = tls.plan.fates.filter(({ path }) => /^SSL\b/.test(path));
    expect(new Set(ofTls.map(({ fate }) => fate))).toEqual(new Set(['manual']));
    expect(ofTls).toHaveLength(10);
    expect(tls.diagnostics.some(({ summary }) => /sends no client certificate/.test(summary))).toBe(true);
    const none = translateForLdirectord(certificate + buildVirtualServer(buildRealServer('')));
    expect(none.outcomesBelow('SSL')).toEqual(['not-needed']);
  });
});

describe('the check and quorum scripts generated for ldirectord', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-ldirectord-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const [base] = parseKeepalivedConf(
    buildVirtualServer(buildRealServer('MISC_CHECK {\nmisc_path /bin/true\n}')),
  ).value.virtualServers;
  const recorder = join(folder, 'record');
  writeFileSync(
    recorder,
    `#!/bin/bash\n: >'${folder}/received'\n(($# == 0)) || printf '%s\\0' "$@" >'${folder}/received'\n`,
  );
  chmodSync(recorder, 0o755);
  const runBashScript = (script: string, words: readonly string[]) => {
    writeFileSync(join(folder, 'script'), script);
    return spawnSync('bash', [join(folder, 'script'), ...words]).status;
  };
  const words = fc.array(
    fc.oneof(
      fc.constantFrom(
        '$(reboot)',
        '`x`',
        "'",
        '"',
        '\\',
        '*',
        '',
        ' a  b ',
        '#',
        ';',
        '&&',
        '-n',
        '\n',
        '\t',
        'é',
        '$HOME',
        '!',
      ),
      fc.string({ unit: 'grapheme' }).filter((text) => !text.includes('\0')),
    ),
    { maxLength: 40 },
  );

  it('pass arbitrary arguments to the command unchanged', async () => {
    if (!base) throw new Error('no virtual server');
    await fc.assert(
      fc.property(words, (commandArguments) => {
        const argv = [recorder, ...commandArguments];
        const from = base.directive;
        const servers = base.realServers.map((real) => ({
          ...real,
          checkers: real.checkers.map((checker) => ({ ...checker, argv })),
        })) as typeof base.realServers;
        const quorumDown = { argv, from };
        const files = buildLdirectordFiles([{ ...base, realServers: servers, quorumDown }], []);
        for (const [script, call] of [
          [files.checkScript, ['198.51.100.1', '80', '198.51.100.2', '80']],
          [files.quorumScript, ['start', '198.51.100.1:80', 'tcp']],
        ] as const) {
          expect(runBashScript(script ?? '', call)).toBe(0);
          const received = readFileSync(join(folder, 'received'), 'utf8').split('\0').slice(0, -1);
          expect(received).toEqual(commandArguments);
        }
      }),
      { numRuns: 10 },
    );
  });

  it('fail for an unknown real server, and succeed even if quorum_up fails', () => {
    if (!base) throw new Error('no virtual server');
    const quorumUp = { argv: ['/bin/false'], from: base.directive };
    const files = buildLdirectordFiles([{ ...base, quorumUp }], []);
    expect(runBashScript(files.checkScript ?? '', ['198.51.100.1', '80', '198.51.100.9', '80'])).toBe(1);
    expect(runBashScript(files.quorumScript ?? '', ['start', '198.51.100.1:80', 'tcp'])).toBe(0);
  });
});

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { buildLdirectordFiles } from '../../src/mapping/lvs/ldirectord-files.ts';
import { understandText } from '../keepalived/understand-text.ts';
import { translateNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

function filesOf(text: string) {
  const { virtualServers, directives } = understandText(text).value;
  return buildLdirectordFiles(virtualServers, directives);
}

const service = (lines: string, head = 'virtual_server 198.51.100.1 80') =>
  `${head} {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\n${lines}\n}\n`;
const server = (check: string, address = '198.51.100.2 80') => `real_server ${address} {\n${check}\n}`;
const page = (lines: string) => `HTTP_GET {\nurl {\n${lines}\n}\n}`;

/**
 * Generates ldirectord.cf for a configuration with one virtual server. Returns the options of its `virtual=` section.
 */
function section(text: string): string[] {
  return filesOf(text)
    .text.split('\n')
    .filter((line) => line.startsWith('    '))
    .map((line) => line.trim());
}

const lost = (text: string) =>
  filesOf(text).losses.map(({ directive }) => directive.directive.words[0].value);

describe('the sections of ldirectord.cf', () => {
  it.each([
    ['a connection', server('TCP_CHECK {\n}'), ['checktype=connect']],
    ['another port', server('TCP_CHECK {\nconnect_port 8080\n}'), ['checktype=connect', 'checkport=8080']],
    ['a page', server(page('path /a')), ['checktype=negotiate', 'service=http', 'request="/a"']],
    ['a ping', server('PING_CHECK {\n}'), ['checktype=ping', 'checkcount=1']],
    ['a greeting', server('SMTP_CHECK {\n}'), ['checktype=negotiate', 'service=smtp']],
    ['nothing', server(''), ['checktype=on']],
    ['a body', server(page('path /\nregex ^ok\nregex_options caseless')), ['receive="(?i)^ok"']],
    [
      'no such body',
      server(page('path /\nregex bad\nregex_no_match')),
      ['receive="\\A(?![\\s\\S]*(?:bad))"'],
    ],
    ['thresholds', `${server('uthreshold 9\nlthreshold 2')}`, ['real=198.51.100.2:80 masq 1 l:2 u:9']],
    ['a sorry server', `sorry_server 127.0.0.1 81\n${server('')}`, ['fallback=127.0.0.1:81 masq']],
    ['quiet servers', `inhibit_on_failure\n${server('')}`, ['quiescent=yes']],
  ])('have %s', (_, lines, expected) => {
    expect(section(service(lines))).toEqual(expect.arrayContaining(expected));
    expect(lost(service(lines))).toEqual([]);
  });

  it('count in whole seconds, and the tries of Keepalived as failures in a row', () => {
    const check = 'TCP_CHECK {\nconnect_timeout 2.5\nretry 3\ndelay_loop 1.2\n}';
    expect(section(service(server(check)))).toEqual(
      expect.arrayContaining(['checkinterval=2', 'checktimeout=3', 'failurecount=4']),
    );
  });

  it.each([
    ['of the virtual_server', '', '', '', 'v.example'],
    ['of the real_server before that', 'virtualhost r.example', '', '', 'r.example'],
    ['of the check before that', 'virtualhost r.example', 'virtualhost c.example', '', 'c.example'],
    [
      'of the page before all',
      'virtualhost r.example',
      'virtualhost c.example',
      'virtualhost u.example',
      'u.example',
    ],
  ])('send the Host header %s, as Keepalived does', (_, ofServer, ofCheck, ofPage, host) => {
    const check = `HTTP_GET {\n${ofCheck}\nurl {\npath /\n${ofPage}\n}\n}`;
    const text = service(`virtualhost v.example\n${server(`${ofServer}\n${check}`)}`);
    expect(section(text)).toContain(`virtualhost="${host}"`);
    expect(lost(text)).toEqual([]);
  });

  it('say where a server has a Host header of its own', () => {
    const [plain, own] = [server(page('path /')), `virtualhost r.example\n${page('path /')}`];
    const text = service(`virtualhost v.example\n${plain}\n${server(own, '198.51.100.3 80')}`);
    expect(section(text)).toContain('virtualhost="v.example"');
    expect(lost(text)).toEqual(['HTTP_GET', 'virtualhost']);
  });

  it('are one for each service of a group, and serve a firewall mark as such', () => {
    const group = 'virtual_server_group G {\n198.51.100.8-10 80\nfwmark 7 inet\n}\n';
    const { text } = filesOf(group + service(server(''), 'virtual_server group G'));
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
    ['a group with no other', '198.51.100.1 80', ['198.51.100.1:80']],
  ])('name a service once, also if it is in %s', (_, ranges, services) => {
    const group = `virtual_server_group G {\n${ranges}\n}\n`;
    const text = service(server('')) + group + service(server(''), 'virtual_server group G');
    expect(filesOf(text).text.match(/(?<=^virtual=).*$/gm)).toEqual(services);
    expect(lost(text)).toEqual(['virtual_server']);
    // Change the first virtual server to UDP. It is then no longer a duplicate of the TCP one, so nothing is lost.
    expect(lost(text.replace('TCP', 'UDP'))).toEqual([]);
  });

  it.each([
    [
      'SCTP',
      'virtual_server 198.51.100.1 80 {\nprotocol SCTP\nlb_algo rr\nlb_kind NAT\nreal_server 198.51.100.2 80 {\n}\n}',
    ],
    [
      'another family',
      'virtual_server 198.51.100.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind TUN\nreal_server fd00::2 80 {\n}\n}',
    ],
  ])('are refused with %s', (_, text) => {
    expect(filesOf(text).refused).toHaveLength(1);
  });

  it.each([
    ['alpha', 'alpha'],
    ['omega', 'omega'],
    ['ha_suspend', 'ha_suspend'],
    ['quorum 2\nweight 2', 'quorum'],
    ['lb_kind TUN type gre', 'lb_kind'],
  ])('name what they cannot follow: %s', (lines, keyword) => {
    expect(lost(service(`${lines}\n${server('')}\n${server('', '198.51.100.3 80')}`))).toContain(keyword);
  });

  it.each([
    [page('path /\ndigest 0123456789abcdef0123456789abcdef'), 'digest'],
    [page('path /\nstatus_code 301'), 'status_code'],
    [`${page('path /')}\nTCP_CHECK {\n}`, 'TCP_CHECK'],
    ['TCP_CHECK {\nbindto 198.51.100.9\n}', 'bindto'],
    ['TCP_CHECK {\ndelay_before_retry 3\n}', 'delay_before_retry'],
    ['MISC_CHECK {\nmisc_path /bin/true\nmisc_dynamic\n}', 'misc_dynamic'],
    ['DNS_CHECK {\ntype SOA\nname example.com\n}', 'DNS_CHECK'],
    ['notify_up /bin/true', 'notify_up'],
    [page('path "/a#b"'), 'path'],
  ])('name what they cannot follow of a server: %j', (check, keyword) => {
    expect(lost(service(server(check)))).toContain(keyword);
  });
});

describe('the outcomes of lines', () => {
  const translated = (text: string) => {
    const vip = vrrpInstance({ addresses: ['198.51.100.1/24'] });
    const { plan, diagnostics } = translateNodes({ n1: vip + text, n2: vip + text }, { lvs: 'ldirectord' });
    if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
    const fatesBelow = (block: string) =>
      [...new Set(plan.fates.filter(({ path }) => path.includes(block)).map(({ fate }) => fate))].sort();
    return { plan, diagnostics, fatesBelow };
  };
  const commands = 'quorum_up "/etc/up.sh"\nquorum_down "/etc/down.sh"';
  const quorumFile = 'ldirectord-quorum';

  it.each([
    ['a mark', service(`${commands}\n${server('')}`, 'virtual_server fwmark 8'), 0],
    [
      'a group of marks',
      `virtual_server_group G {\nfwmark 7\n}\n${service(`${commands}\n${server('')}`, 'virtual_server group G')}`,
      0,
    ],
    [
      'a group of both',
      `virtual_server_group G {\n198.51.100.1 80\nfwmark 7\n}\n${service(`${commands}\n${server('')}`, 'virtual_server group G')}`,
      1,
    ],
  ])('do not promise commands for %s', (_, text, told) => {
    const { plan, fatesBelow } = translated(text);
    expect(fatesBelow('quorum_up')).toEqual(['approximate']);
    expect(fatesBelow('quorum_down')).toEqual(['approximate']);
    const own = plan.files.filter(({ node }) => node === 'n1');
    const cf = own.find(({ path }) => path.endsWith('.cf'))?.content ?? '';
    expect(cf.match(/fallbackcommand/g) ?? []).toHaveLength(told);
    expect(own.filter(({ path }) => path.endsWith(quorumFile))).toHaveLength(told);
  });

  it('are those of the check that is dropped', () => {
    const tls = `SSL_GET {\nurl {\npath /a\ndigest 0123456789abcdef0123456789abcdef\nstatus_code 200\nregex ok\n}\nvirtualhost w.x\nconnect_ip 198.51.100.7\nenable_sni\n}`;
    const misc = 'MISC_CHECK {\nmisc_path /bin/true\nuser nobody\n}';
    const { fatesBelow } = translated(service(`${server(tls)}\n${server(misc, '198.51.100.3 80')}`));
    expect(fatesBelow('SSL_GET')).toEqual(['approximate']);
    expect(fatesBelow('MISC_CHECK')).toEqual(['approximate']);
  });

  it('are of the server that had no check next to others that have one, and of no connection that is tried anyway', () => {
    const misc = server('MISC_CHECK {\nmisc_path /bin/true\n}');
    const { fatesBelow } = translated(
      service([misc, server('', '198.51.100.3 80'), server('TCP_CHECK {\n}', '198.51.100.4 80')].join('\n')),
    );
    expect(fatesBelow('198.51.100.3 80')).toEqual(['approximate']);
    expect(fatesBelow('TCP_CHECK')).toEqual(['equivalent']);
    expect(fatesBelow('MISC_CHECK')).toEqual(['approximate']);
  });

  it('are manual for the certificate of checks, and not needed where no check has it', () => {
    const certificate = 'SSL {\npassword geheim\nca /etc/ca\ncertificate /etc/cert\nkey /etc/key\n}\n';
    const tls = translated(certificate + service(server('SSL_GET {\nurl {\npath /\n}\n}')));
    const ofTls = tls.plan.fates.filter(({ path }) => /^SSL\b/.test(path));
    expect(new Set(ofTls.map(({ fate }) => fate))).toEqual(new Set(['manual']));
    expect(ofTls).toHaveLength(10);
    expect(tls.diagnostics.some(({ summary }) => /sends no client certificate/.test(summary))).toBe(true);
    const none = translated(certificate + service(server('')));
    expect(none.fatesBelow('SSL')).toEqual(['not-needed']);
  });
});

describe('the scripts for commands', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-ldirectord-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const [base] = understandText(service(server('MISC_CHECK {\nmisc_path /bin/true\n}'))).value.virtualServers;
  const recorder = join(folder, 'record');
  writeFileSync(
    recorder,
    `#!/bin/bash\n: >'${folder}/received'\n(($# == 0)) || printf '%s\\0' "$@" >'${folder}/received'\n`,
  );
  chmodSync(recorder, 0o755);
  const run = (script: string, words: readonly string[]) => {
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

  it('hand a command its words unchanged, whatever they are', () => {
    if (!base) throw new Error('no virtual server');
    fc.assert(
      fc.property(words, (given) => {
        const argv = [recorder, ...given];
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
          expect(run(script ?? '', call)).toBe(0);
          const received = readFileSync(join(folder, 'received'), 'utf8').split('\0').slice(0, -1);
          expect(received).toEqual(given);
        }
      }),
      { numRuns: 10 },
    );
  });

  it('fail for a server that they do not know, and pass over a service without commands', () => {
    if (!base) throw new Error('no virtual server');
    const quorumUp = { argv: ['/bin/false'], from: base.directive };
    const files = buildLdirectordFiles([{ ...base, quorumUp }], []);
    expect(run(files.checkScript ?? '', ['198.51.100.1', '80', '198.51.100.9', '80'])).toBe(1);
    expect(run(files.quorumScript ?? '', ['start', '198.51.100.1:80', 'tcp'])).toBe(0);
  });
});

import { describe, expect, it, test } from 'vitest';
import { stringify } from 'yaml';
import { readCompanion } from '../../src/companion/companion.ts';
import { hasTypographicQuoteOrSpace } from '../../src/companion/read-yaml.ts';
import { shownCompanion } from '../../src/companion/shown-companion.ts';
import { settingsWithEveryKey } from './full-companion.ts';

const readSettings = (text: string) => readCompanion(text, 'kp2pcm.yaml');
const listDiagnostics = (text: string) =>
  readSettings(text).diagnostics.map(({ code, summary }) => `${code} ${summary}`);

/** Returns a kp2pcm.yaml with one IPMI fencing device. `line` is added to the settings of the device. */
const buildFencingDeviceYaml = (line: string) =>
  `fencing:\n  devices:\n    d:\n      kind: ipmi\n      nodes: lb1\n      ${line}\n`;

describe('kp2pcm.yaml', () => {
  it('with every supported key is parsed into the expected settings', () => {
    const { value } = readSettings(stringify(settingsWithEveryKey));
    expect(value).toMatchObject({
      cluster: { tokenMs: { value: 1500, at: { line: 3, column: 10 } }, quorum: { value: 'stop' } },
      nodes: [{ name: { value: 'lb1' }, addresses: [{ value: '10.0.0.1' }, { value: 'fd00::1' }] }, {}],
      fencing: {
        kind: 'devices',
        devices: [
          {
            name: { value: 'ipmi-lb1' },
            kind: 'ipmi',
            nodes: [{ node: { value: 'lb1' } }],
            parameters: [
              { name: 'ip', value: '10.9.0.1' },
              { name: 'lanplus', value: 'true' },
              { name: 'cipher', value: '17' },
              { name: 'password', value: { kind: 'file', path: '/root/ipmi-lb1' } },
            ],
            delay: { value: '5s' },
            monitor: '120',
          },
          { nodes: [{ node: { value: 'lb1' }, plug: '3' }, { plug: 'outlet-4' }] },
          { parameters: [{ value: { kind: 'environment', variable: 'PDU' } }] },
        ],
        levels: [{ node: { value: 'lb1' }, levels: [[{ value: 'ipmi-lb1' }], [{ value: 'pdu-a' }, {}]] }, {}],
      },
      services: [
        { name: { value: 'web' }, what: { kind: 'nginx' }, place: { kind: 'follows', start: 'after' } },
        { what: { kind: 'filesystem' }, place: { start: 'before' } },
        { what: { kind: 'nfs', nfs: { exports: [{ fsid: { value: '7' } }] } }, place: { start: 'before' } },
        { what: { kind: 'ganesha', ganesha: { state: '/srv/more/state' } }, place: { start: 'before' } },
        { place: { kind: 'clone', after: [], neededBy: [] } },
        {
          place: {
            after: [{ value: 'VI_1' }, { value: 'httpd' }],
            neededBy: [{ score: 'INFINITY' }, { score: 60 }],
          },
          operations: [
            { name: 'monitor', interval: '15s' },
            { name: 'monitor', interval: '60s', checkLevel: 10, onFail: 'restart' },
            { name: 'start', timeout: '60s', onFail: 'stop' },
            { name: 'stop', timeout: '60s' },
          ],
        },
      ],
    });
  });

  it('records an explicit `fencing: none` with its position', () => {
    expect(readSettings('fencing: none\n').value?.fencing).toMatchObject({
      kind: 'none',
      at: { line: 1, column: 10 },
    });
  });

  it.each([
    ['a key that is misspelt', 'clusters:\n  name: web\n', "KP432 unknown key 'clusters' in kp2pcm.yaml"],
    ['a node without addresses', 'nodes:\n  lb1: {}\n', "KP434 nodes.lb1 lacks the required key 'addresses'"],
    ['a list instead of a mapping', 'nodes: [lb1]\n', 'KP433 nodes takes a mapping, not a list'],
    [
      'an empty value instead of a mapping',
      'services:\n',
      'KP433 services takes a mapping, not an empty value',
    ],
    [
      'an invalid time',
      buildFencingDeviceYaml('delay: soon'),
      "KP433 fencing.devices.d.delay takes a time such as 10s, 500ms or 2min, not 'soon'",
    ],
    [
      'a number instead of a string',
      'cluster:\n  name: 5\n',
      'KP433 cluster.name takes 1 to 32 letters, digits, `_` and `-` (not starting with `-`), but YAML does not read 5 as a string without quotes',
    ],
    [
      'an invalid service name',
      'services:\n  1st: {agent: "systemd:x", clone: true}\n',
      "KP433 '1st' is not a name of letters, digits, `_`, `-` and `.` that starts with a letter or `_`",
    ],
    [
      'an = in a parameter name',
      buildFencingDeviceYaml('parameters: {"a=b": c}'),
      "KP433 'a=b' is not a parameter name of letters, digits, `_`, `-` and `.`",
    ],
    [
      'neither kind nor agent',
      'fencing: {devices: {d: {nodes: lb1}}}\n',
      'KP434 fencing.devices.d needs one of kind, agent',
    ],
    [
      'both follows and clone',
      'services: {s: {agent: "systemd:x", clone: true, follows: A}}\n',
      'KP434 follows and clone cannot be used together: choose one',
    ],
    [
      'both follows and after',
      'services: {s: {agent: "systemd:x", follows: A, after: B}}\n',
      "KP434 'after' cannot be used with 'follows'",
    ],
  ])('with %s is refused with one precise message', (_what, text, message) => {
    expect(listDiagnostics(text)).toEqual([message]);
  });

  it('with several mistakes gets a message for each one', () => {
    const text = 'cluster:\n  nmae: x\n  token: 1\nfencing: off\nservices: []\n';
    expect(readSettings(text).diagnostics.map(({ code, at }) => `${code} ${at?.line}`)).toEqual([
      ...['KP432 2', 'KP433 3', 'KP433 4', 'KP433 5'],
    ]);
  });
});

const secret = 'hunter2-Pa55';

describe('secrets in kp2pcm.yaml:', () => {
  const textsWithSecret = [
    buildFencingDeviceYaml(`parameters: {ip: 10.0.0.1, password: ${secret}}`),
    buildFencingDeviceYaml(`parameters: {ip: 10.0.0.1, password: "${secret}"}`),
    buildFencingDeviceYaml(`parameters:\n        passwd: ${secret}`),
    buildFencingDeviceYaml(`parameters:\n        "snmp_priv_passwd": '${secret}'`),
    buildFencingDeviceYaml(`parameters:\n        secret_key: |\n          ${secret}`),
    buildFencingDeviceYaml(`parameters:\n        password:\n          ${secret}`),
    buildFencingDeviceYaml(`parameters:\n        password:\n          - ${secret}`),
    buildFencingDeviceYaml(`parameters:\n        password: [${secret}]`),
    buildFencingDeviceYaml(`parameters:\n        password: {text: ${secret}}`),
    buildFencingDeviceYaml(`password: ${secret}`),
    buildFencingDeviceYaml(`parameters: {token: 9${secret}}`),
    buildFencingDeviceYaml(`parameters: {password: &p ${secret}}`),
    `services: {db: {agent: "ocf:heartbeat:mysql", follows: A, parameters: {test_passwd: ${secret}}}}\n`,
  ];

  it.each(textsWithSecret)(
    'a literal secret is refused, and appears in no message or excerpt: %j',
    (text) => {
      const { value, diagnostics } = readSettings(text);
      expect(value).toBeUndefined();
      expect(diagnostics.length).toBeGreaterThan(0);
      expect(JSON.stringify(diagnostics)).not.toContain(secret);
      expect(shownCompanion(text).join('\n')).not.toContain(secret);
    },
  );

  it.each([
    buildFencingDeviceYaml(`password: ${secret}\n  bad`),
    buildFencingDeviceYaml(`parameters:\n\tpassword: ${secret}`),
    buildFencingDeviceYaml(`parameters: {password: "${secret}`),
    buildFencingDeviceYaml(`parameters:\n        passwrod: ${secret}`),
    buildFencingDeviceYaml(`parameters:\n        Password: @${secret}`),
  ])('a secret in a malformed file appears in no message or excerpt: %j', (text) => {
    const { diagnostics } = readSettings(text);
    expect(diagnostics.length).toBeGreaterThan(0);
    expect(JSON.stringify(diagnostics)).not.toContain(secret);
    expect(shownCompanion(text).join('\n')).not.toContain(secret);
  });

  it('password_script, identity_file and the Corosync token are not treated as secrets', () => {
    const text = [
      buildFencingDeviceYaml(
        'parameters:\n        password_script: /usr/local/sbin/p\n        identity_file: /root/key',
      ),
      'cluster:\n  token: 1500ms\n',
    ];
    for (const each of text) {
      expect(listDiagnostics(each)).toEqual([]);
      expect(shownCompanion(each).join('\n')).toBe(each);
    }
  });

  it('a reference to a file or an environment variable is accepted and not hidden', () => {
    const text = buildFencingDeviceYaml(
      'parameters:\n        password:\n          file: /root/x\n        passwd: { environment: X }',
    );
    expect(listDiagnostics(text)).toEqual([]);
    expect(shownCompanion(text).join('\n')).toBe(text);
  });
});

test.each([
  ['typographic quotes around a value', 'cluster:\n  name: “web”\n', 2, 'write: name: "web"'],
  ['a no-break space after a colon', 'cluster:\n  name:\u00a0web\n', 2, 'write: name: web'],
  ['no-break spaces as indentation', 'cluster:\n\u00a0\u00a0name: web\n', 2, 'write: name: web'],
  ['typographic quotes around a text with a colon', 'cluster:\n  name: “a: b”\n', 2, 'write: name: "a: b"'],
])('kp2pcm.yaml with %s is refused, and the help shows the corrected line', (_what, text, line, help) => {
  const { value, diagnostics } = readCompanion(text, 'kp2pcm.yaml');
  expect(value).toBeUndefined();
  expect(diagnostics).toEqual([expect.objectContaining({ code: 'KP455', help })]);
  expect(diagnostics[0]?.at?.line).toBe(line);
});

test('a typographic apostrophe inside a word and typographic quotes in a comment are accepted', () => {
  expect(hasTypographicQuoteOrSpace('Müller’s')).toBe(false);
  expect(readCompanion("cluster:\n  name: 'web' # “x”\n", 'kp2pcm.yaml').diagnostics).toEqual([]);
});

import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import { getAgentPath } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub, setStubbedAttribute } from './attrd-updater-stub.ts';

const agent = getAgentPath('mail');

let folder = '';

function writeExecutable(name: string, text: string): void {
  writeFileSync(join(folder, name), text);
  chmodSync(join(folder, name), 0o755);
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kp2pcm-mail-'));
  writeExecutable('crm_node', '#!/bin/sh\necho lb1\n');
  writeExecutable('attrd_updater', buildAttrdUpdaterStub(join(folder, 'attributes'), 'lb1'));
  writeExecutable(
    'sendmail',
    `#!/bin/sh\nprintf '%s\\0' "$@" >>${folder}/arguments\ncat >>${folder}/mails\n`,
  );
  writeExecutable('logger', `#!/bin/sh\necho "$*" >>${folder}/log\n`);
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

const setAttribute = (name: string, value: string, node = 'lb1') =>
  setStubbedAttribute(join(folder, 'attributes'), name, node, value);
const readSentMails = () =>
  existsSync(join(folder, 'mails')) ? readFileSync(join(folder, 'mails'), 'utf8') : '';

/** The default Pacemaker alert event of these tests: a VIP resource has started successfully on lb1. */
const event = {
  kind: 'resource',
  rsc: 'vip-192.0.2.10',
  task: 'start',
  rc: '0',
  status: '0',
  node: 'lb1',
  recipient: 'admin@example.com',
};

const options = { watch: 'vip-192.0.2.10 vip-192.0.2.10 INSTANCE VI_1', sender: 'lb@example.com' };

/**
 * Runs the mail alert agent with the environment variables that Pacemaker would set. The call is asynchronous, so that
 * a mock SMTP server in the test process can answer the agent.
 */
async function runMailAlert(
  eventOverrides: Partial<typeof event>,
  alertOptions: Readonly<Record<string, string>> = options,
): Promise<void> {
  const variables = Object.entries({ ...event, ...eventOverrides }).map(([name, value]) => [
    `CRM_alert_${name}`,
    value,
  ]);
  const child = spawn(agent, [], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { PATH: `${folder}:${process.env['PATH']}`, ...Object.fromEntries(variables), ...alertOptions },
  });
  const status = await new Promise((resolve) => child.on('close', resolve));
  expect(status).toBe(0);
}

const listMailSubjects = () =>
  [...readSentMails().matchAll(/^Subject: (.*)$/gm)].map(([, subject]) => subject);

describe('the mail alert agent', () => {
  it('passes to sendmail the same mail that Keepalived would send', async () => {
    await runMailAlert({});
    const text = readSentMails().replace(
      /^Date: \w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [-+]\d{4}$/m,
      'Date: -',
    );
    expect(text).toBe(
      [
        ...['Date: -', 'From: lb@example.com', 'Subject: [lb1] VRRP Instance VI_1 - Entering MASTER state'],
        ...['X-Mailer: kp2pcm', 'To: admin@example.com', ''],
        ...['=> VRRP Instance is now owning VRRP VIPs <=', '', ''],
      ].join('\n'),
    );
    const words = readFileSync(join(folder, 'arguments'), 'utf8').split('\0').slice(0, -1);
    expect(words).toEqual(['-i', '-f', 'lb@example.com', '--', 'admin@example.com']);
  });

  it.skipIf(!requireTool('cibadmin'))(
    'sends no mail for a VIP that the cutover starts where it already is',
    async () => {
      const primitive = '<primitive id="vip-192.0.2.10" class="ocf" provider="heartbeat" type="IPaddr2"/>';
      const runWithPin = (group: string, node: string) => {
        const cib = `<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration>
        <crm_config/><nodes/><resources><group id="VI_1">${primitive}</group></resources><constraints>
        <rsc_location id="kp-cutover-${group}" rsc="${group}" node="${node}" score="INFINITY"/>
        </constraints></configuration><status/></cib>`;
        writeFileSync(join(folder, 'cib.xml'), cib);
        return runMailAlert({}, { ...options, CIB_file: join(folder, 'cib.xml') });
      };
      await runWithPin('VI_1', 'lb1');
      expect(listMailSubjects()).toEqual([]);
      await runWithPin('VI_1', 'lb2');
      await runWithPin('VI_2', 'lb1');
      expect(listMailSubjects()).toHaveLength(2);
    },
  );

  it('chooses the subject BACKUP, FAULT or Stopping by the reason for the stop', async () => {
    const alertOptions = {
      ...options,
      faults: 'other kp_other eq 1 vip-192.0.2.10 kp_chk eq 1 vip-192.0.2.10 kp_link lt 1',
    };
    // The attributes of the other node must not count.
    setAttribute('kp_chk', '0', 'lb2');
    setAttribute('shutdown', '1795775200', 'lb2');
    setAttribute('kp_other', '1');
    setAttribute('kp_chk', '0');
    await runMailAlert({ task: 'stop' }, alertOptions);
    setAttribute('kp_chk', '1');
    await runMailAlert({ task: 'stop' }, alertOptions);
    await runMailAlert({ task: 'stop' }, { ...alertOptions, no_email_faults: 'true' });
    setAttribute('shutdown', '1795775286');
    await runMailAlert({ task: 'stop' }, alertOptions);
    expect(listMailSubjects()).toEqual(
      ['Entering BACKUP state', 'Entering FAULT state', 'Stopping'].map(
        (state) => `[lb1] VRRP Instance VI_1 - ${state}`,
      ),
    );
  });

  it('names the sync group in the subject, and names the node by its router_id', async () => {
    const alertOptions = { watch: "first last GROUP 'a b'", router_ids: "lb2 R2 lb1 'R 1'" };
    await runMailAlert({ rsc: 'first' }, alertOptions);
    await runMailAlert({ rsc: 'last' }, alertOptions);
    await runMailAlert({ rsc: 'last', task: 'stop' }, alertOptions);
    await runMailAlert({ rsc: 'first', task: 'stop' }, alertOptions);
    expect(listMailSubjects()).toEqual([
      '[R 1] VRRP Group a b - Entering MASTER state',
      '[R 1] VRRP Group a b - Entering BACKUP state',
    ]);
    expect(readSentMails()).toMatch(/^From: root@lb1$/m);
    expect(readSentMails()).toMatch(/^=> All VRRP group instances are now in BACKUP state <=$/m);
  });

  it('prefers the settings for its own node to the general ones', async () => {
    const alertOptions = {
      ...options,
      sender_of_nodes: 'lb2 two@x.com lb1 one@x.com',
      server: '192.0.2.1 25',
      server_of_nodes: "lb1 ''",
      no_email_faults: 'true',
      no_email_faults_of_nodes: "lb2 true lb1 ''",
      faults: 'vip-192.0.2.10 kp_chk eq 1',
    };
    setAttribute('kp_chk', '1');
    await runMailAlert({ task: 'stop' }, alertOptions);
    expect(listMailSubjects()).toEqual(['[lb1] VRRP Instance VI_1 - Entering FAULT state']);
    expect(readSentMails()).toMatch(/^From: one@x.com$/m);
  });

  it('sends no mail if the recipient or the instance is excluded for its node', async () => {
    await runMailAlert({}, { ...options, spared: 'lb1 admin@example.com' });
    await runMailAlert({}, { ...options, silent: 'lb1 INSTANCE VI_1' });
    expect(readSentMails()).toBe('');
    await runMailAlert(
      {},
      { ...options, spared: 'lb2 admin@example.com lb1 b@x.com', silent: 'lb2 INSTANCE VI_1 lb1 GROUP VI_1' },
    );
    expect(listMailSubjects()).toHaveLength(1);
  });

  it.each([
    ['of another node', { node: 'lb2' }],
    ['of another resource', { rsc: 'vip-192.0.2.11' }],
    ['of a monitor', { task: 'monitor' }],
    ['that failed', { rc: '1' }],
    ['of a node', { kind: 'node' }],
    ['without a recipient', { recipient: '' }],
  ])('sends no mail for an event %s', async (_, about) => {
    await runMailAlert(about);
    expect(readSentMails()).toBe('');
  });

  it('sends the same SMTP commands to a server as Keepalived', async () => {
    const receivedLines: string[] = [];
    const server = createServer((socket) => {
      let inData = false;
      socket.write('220-two lines\r\n220 ready\r\n');
      socket.on('data', (chunk) => {
        for (const line of chunk.toString('latin1').split(/(?<=\n)/)) {
          receivedLines.push(line);
          if (inData) {
            if (line === '.\r\n') {
              inData = false;
              socket.write('250 taken\r\n');
            }
          } else if (line.startsWith('DATA')) {
            inData = true;
            socket.write('354 continue\r\n');
          } else socket.write('250 fine\r\n');
        }
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : 0;
    await runMailAlert({}, { ...options, server: `127.0.0.1 ${port}`, helo: 'lb1.example.com' });
    server.close();
    const lines = receivedLines
      .join('')
      .replace(/^Date: .*$/m, 'Date: -')
      .split('\r\n');
    expect(lines).toEqual([
      ...[
        'HELO lb1.example.com',
        'MAIL FROM:<lb@example.com>',
        'RCPT TO:<admin@example.com>',
        'DATA',
        'Date: -',
      ],
      ...[
        'From: lb@example.com',
        'Subject: [lb1] VRRP Instance VI_1 - Entering MASTER state',
        'X-Mailer: kp2pcm',
      ],
      ...['To: admin@example.com', '', '=> VRRP Instance is now owning VRRP VIPs <=', '', '.', 'QUIT', ''],
    ]);
    expect(readSentMails()).toBe('');
  });

  it('logs a mail that could not be sent, and does not fail', async () => {
    await runMailAlert({}, { ...options, server: '127.0.0.1 1' });
    writeExecutable('sendmail', '#!/bin/sh\nexit 75\n');
    await runMailAlert({});
    const log = readFileSync(join(folder, 'log'), 'utf8').trim().split('\n');
    expect(log).toHaveLength(2);
    expect(log[0]).toMatch(/the mail to admin@example\.com could not be sent: \[lb1\] VRRP/);
  });

  it('writes a hostile name into the subject as one line, and executes none of it', async () => {
    for (const text of hostileTexts) {
      rmSync(join(folder, 'mails'), { force: true });
      const words = joinAsShellWords(['v', 'v', 'INSTANCE', text]);
      await runMailAlert(
        { rsc: 'v' },
        {
          watch: words,
          router_ids: joinAsShellWords(['lb1', text]),
          sender_of_nodes: joinAsShellWords(['lb1', joinAsShellWords([text])]),
        },
      );
      const line = text.replace(/[\r\n]/g, ' ');
      expect(listMailSubjects()).toEqual([`[${line}] VRRP Instance ${line} - Entering MASTER state`]);
      expect(readSentMails().split('\n')).toHaveLength(9);
    }
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  });
});

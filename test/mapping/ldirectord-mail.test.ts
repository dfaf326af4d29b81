import { expect, test } from 'vitest';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

function translateMail(globals: string, lines = '') {
  const before = `global_defs {\nnotification_email {\nops@example.com\n}\n${globals}\n}
virtual_server 192.0.2.1 80 {\nlb_kind DR\nprotocol TCP\nsmtp_alert\nreal_server 192.0.2.21 80 {\n}\n}\n`;
  const { plan, diagnostics } = planNodes(renderVrrpPair({ before, lines }), { lvs: 'ldirectord' });
  return {
    warnings: diagnostics
      .filter(({ code, at }) => code === 'KP342' && at?.file === 'lb1.conf')
      .map(({ summary }) => summary),
    findOutcome: (keyword: string) => plan.fates.find(({ path }) => path.endsWith(`/${keyword}`))?.fate,
    file: plan.files.find(({ path }) => path.endsWith('.cf'))?.content,
  };
}

test.each(['192.0.2.25', '192.0.2.25 25'])(
  'ldirectord sends its alerts to the server of "smtp_server %s"',
  (server) => {
    const { warnings, findOutcome, file } = translateMail(`smtp_server ${server}`);
    expect(file).toContain('smtp=192.0.2.25\n');
    expect([warnings, findOutcome('smtp_server'), findOutcome('smtp_alert')]).toEqual([
      [],
      'equivalent',
      'equivalent',
    ]);
  },
);

test.each([
  ['smtp_server 192.0.2.25 2525', 'smtp_server', 'to port 25'],
  ['smtp_server 2001:db8::25', 'smtp_server', 'sends no mail'],
  ['smtp_server 2001:db8::25', 'smtp_alert', 'sends no mail'],
  ['smtp_server 192.0.2.25\nsmtp_helo_name lb', 'smtp_helo_name', 'greets'],
  [
    'smtp_server 192.0.2.25\nnotification_email_from "LB <lb@example.com>"',
    'notification_email_from',
    'sender',
  ],
])('with %j, ldirectord makes %s approximate, with a warning', (globals, keyword, message) => {
  const { warnings, findOutcome } = translateMail(globals);
  expect([warnings, findOutcome(keyword)]).toEqual([[expect.stringContaining(message)], 'approximate']);
});

test('an smtp_server port that ldirectord cannot use is approximate even if the VRRP alert can use it', () => {
  expect(translateMail('smtp_server 192.0.2.25 2525', 'smtp_alert').findOutcome('smtp_server')).toBe(
    'approximate',
  );
});

import { describe, expect, it } from 'vitest';
import { planNodes } from '../memory-tree.ts';
import { vrrpPair } from '../vrrp-instance.ts';

const server = (checker: string, beside = '') =>
  `virtual_server 192.0.2.1 443 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.71 443 {\n${checker}\n}\n${beside}\n}\n`;
const misc = (command: string) => server(`MISC_CHECK {\nmisc_path ${command}\n}`);
const script = (command: string) => `vrrp_script health {\nscript ${command}\n}\n`;

function translate(before: string, tracked: string | undefined, after = '') {
  const { lb1, lb2 } = vrrpPair({ before, lines: tracked ? `track_script {\n${tracked}\n}` : '' });
  return planNodes({ lb1: lb1 + after, lb2: lb2 + after });
}
const faultsOf = ({ plan }: ReturnType<typeof translate>) => plan.faults?.map(({ summary }) => summary) ?? [];

describe('the report begins with a checker that does not work today', () => {
  const unchecked = 'the real server 192.0.2.71 is not checked by this MISC_CHECK';
  it.each([
    ['typographic quotes', misc('„/opt/ask 192.0.2.71“'), unchecked],
    ['a no-break space', misc('"/opt/ask\u00a0192.0.2.71"'), unchecked],
    [
      'shell syntax',
      misc('"/opt/ask | grep ok"'),
      "'|' needs a shell, but Keepalived runs this command without one",
    ],
    ['arguments without quotes', misc('/opt/ask 192.0.2.71'), 'MISC_CHECK runs only /opt/ask'],
    [
      'no url',
      server('HTTP_GET {\nconnect_port 80\n}'),
      'this HTTP_GET is ignored: it has no url with a path',
    ],
    [
      'a misspelt keyword',
      server('TCP_CHEK {\nconnect_port 80\n}'),
      'this TCP_CHEK checks no real server: Keepalived does not know the keyword here',
    ],
    [
      'a checker outside its real server',
      server('weight 1', 'TCP_CHECK {\nconnect_port 80\n}'),
      'this TCP_CHECK checks no real server: Keepalived does not know the keyword here',
    ],
  ])('%s', (_, text, summary) => {
    expect(faultsOf(translate('', undefined, text))).toEqual([summary]);
  });

  it('and not with one that works', () => {
    expect(faultsOf(translate('', undefined, misc('"/opt/ask 192.0.2.71"')))).toEqual([]);
  });
});

describe('the report begins with a vrrp_script that does not work today', () => {
  const good = script('"/opt/ask"');
  it.each([
    ['typographic quotes', script('“/opt/ask now”'), 'health', '', 'vrrp_script health never runs'],
    [
      'arguments without quotes',
      script('/opt/ask now'),
      'health',
      '',
      'vrrp_script health runs only /opt/ask',
    ],
    ['a definition after its use', '', 'health', good, 'health is tracked before it is defined'],
    ['a misspelt name', good, 'healht', '', "healht is not defined; probably 'health' is meant"],
    ['a comma after its name', good, 'health,', '', "the comma is part of 'health,'"],
  ])('%s', (_, before, tracked, after, summary) => {
    expect(faultsOf(translate(before, tracked, after))).toEqual([summary]);
  });
});

it('a check that Keepalived disables is left out of the plan', () => {
  const { plan } = translate(script('“/opt/ask”'), 'health', misc('“/opt/ask”'));
  const blocks = plan.fates.filter(({ path }) => /(?:vrrp_script health|MISC_CHECK)$/.test(path));
  expect(blocks.map(({ fate }) => fate)).toEqual(['ignored', 'ignored', 'ignored', 'ignored']);
  expect(JSON.stringify(plan.resources)).not.toContain('/opt/ask');
});

it('a password among the dropped arguments does not reach the plan', () => {
  const translation = translate(script('/usr/bin/mysqladmin ping --password=hunter2'), 'health');
  expect(faultsOf(translation)).toEqual(['vrrp_script health runs only /usr/bin/mysqladmin']);
  expect(JSON.stringify(translation.plan)).not.toContain('hunter2');
});

import { describe, expect, it } from 'vitest';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const buildVirtualServerWithChecker = (checker: string, beside = '') =>
  `virtual_server 192.0.2.1 443 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.71 443 {\n${checker}\n}\n${beside}\n}\n`;
const buildVirtualServerWithMiscCheck = (command: string) =>
  buildVirtualServerWithChecker(`MISC_CHECK {\nmisc_path ${command}\n}`);
const buildVrrpScriptBlock = (command: string) => `vrrp_script health {\nscript ${command}\n}\n`;

function translateTwoNodes(before: string, tracked: string | undefined, after = '') {
  const { lb1, lb2 } = renderVrrpPair({ before, lines: tracked ? `track_script {\n${tracked}\n}` : '' });
  return planNodes({ lb1: lb1 + after, lb2: lb2 + after });
}
const listFaultSummaries = ({ plan }: ReturnType<typeof translateTwoNodes>) =>
  plan.faults?.map(({ summary }) => summary) ?? [];

describe('the plan’s list of faults in real server checks', () => {
  const unchecked = 'the real server 192.0.2.71 is not checked by this MISC_CHECK';
  it.each([
    ['typographic quotes', buildVirtualServerWithMiscCheck('„/opt/ask 192.0.2.71“'), unchecked],
    ['a no-break space', buildVirtualServerWithMiscCheck('"/opt/ask\u00a0192.0.2.71"'), unchecked],
    [
      'shell syntax',
      buildVirtualServerWithMiscCheck('"/opt/ask | grep ok"'),
      "'|' needs a shell, but Keepalived runs this command without one",
    ],
    [
      'arguments without quotes',
      buildVirtualServerWithMiscCheck('/opt/ask 192.0.2.71'),
      'MISC_CHECK runs only /opt/ask',
    ],
    [
      'a missing url',
      buildVirtualServerWithChecker('HTTP_GET {\nconnect_port 80\n}'),
      'this HTTP_GET is ignored: it has no url with a path',
    ],
    [
      'a misspelt keyword',
      buildVirtualServerWithChecker('TCP_CHEK {\nconnect_port 80\n}'),
      'this TCP_CHEK checks no real server: Keepalived does not know the keyword here',
    ],
    [
      'its position outside the real_server block',
      buildVirtualServerWithChecker('weight 1', 'TCP_CHECK {\nconnect_port 80\n}'),
      'this TCP_CHECK checks no real server: Keepalived does not know the keyword here',
    ],
  ])('has a real server check that is broken by %s', (_, text, summary) => {
    expect(listFaultSummaries(translateTwoNodes('', undefined, text))).toEqual([summary]);
  });

  it('is empty if the MISC_CHECK is valid', () => {
    expect(
      listFaultSummaries(
        translateTwoNodes('', undefined, buildVirtualServerWithMiscCheck('"/opt/ask 192.0.2.71"')),
      ),
    ).toEqual([]);
  });
});

describe('the plan’s list of faults in track scripts', () => {
  const workingScript = buildVrrpScriptBlock('"/opt/ask"');
  it.each([
    [
      'typographic quotes',
      buildVrrpScriptBlock('“/opt/ask now”'),
      'health',
      '',
      'vrrp_script health never runs',
    ],
    [
      'arguments without quotes',
      buildVrrpScriptBlock('/opt/ask now'),
      'health',
      '',
      'vrrp_script health runs only /opt/ask',
    ],
    ['a definition after its use', '', 'health', workingScript, 'health is tracked before it is defined'],
    ['a misspelt name', workingScript, 'healht', '', "healht is not defined; did you mean 'health'?"],
    ['a comma after its name', workingScript, 'health,', '', "the comma is part of 'health,'"],
  ])('has a vrrp_script that is broken by %s', (_, before, tracked, after, summary) => {
    expect(listFaultSummaries(translateTwoNodes(before, tracked, after))).toEqual([summary]);
  });
});

it('a check that Keepalived disables is left out of the plan', () => {
  const { plan } = translateTwoNodes(
    buildVrrpScriptBlock('“/opt/ask”'),
    'health',
    buildVirtualServerWithMiscCheck('“/opt/ask”'),
  );
  const blocks = plan.fates.filter(({ path }) => /(?:vrrp_script health|MISC_CHECK)$/.test(path));
  expect(blocks.map(({ fate }) => fate)).toEqual(['ignored', 'ignored', 'ignored', 'ignored']);
  expect(JSON.stringify(plan.resources)).not.toContain('/opt/ask');
});

it('a password in the dropped arguments of an unquoted script does not appear in the plan', () => {
  const translation = translateTwoNodes(
    buildVrrpScriptBlock('/usr/bin/mysqladmin ping --password=hunter2'),
    'health',
  );
  expect(listFaultSummaries(translation)).toEqual(['vrrp_script health runs only /usr/bin/mysqladmin']);
  expect(JSON.stringify(translation.plan)).not.toContain('hunter2');
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AgentSandbox, ocfStatuses } from './agent-sandbox.ts';

it('ocf:kp2pcm:no-accept drops packets to and from its addresses, except for neighbour discovery', () => {
  const sandbox = new AgentSandbox('no-accept', { addresses: '192.0.2.10 2001:db8::10 fe80::1%eth0' });
  const rules = join(sandbox.folder, 'rules');
  sandbox.writeExecutable('bin/nft', `#!/bin/sh\ncat >${rules}\n`);
  try {
    expect(sandbox.runAction('start', { CRM_meta_on_node: 'lb1' }).status).toBe(ocfStatuses.running);
    const buildExpectedChain = (hook: string, addressField: string, interfaceWord: string) => [
      `  chain ${hook} {`,
      `    type filter hook ${hook} priority -1; policy accept;`,
      '    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept',
      `    ip ${addressField} 192.0.2.10 drop`,
      `    ip6 ${addressField} 2001:db8::10 drop`,
      `    ${interfaceWord} "eth0" ip6 ${addressField} fe80::1 drop`,
      '  }',
    ];
    const table = 'table inet kp2pcm_agent';
    expect(readFileSync(rules, 'utf8').trimEnd().split('\n')).toEqual([
      ...[`add ${table}`, `delete ${table}`, `${table} {`],
      ...buildExpectedChain('input', 'daddr', 'iifname'),
      ...buildExpectedChain('output', 'saddr', 'oifname'),
      '}',
    ]);
  } finally {
    sandbox.close();
  }
});

import { expect, it, onTestFinished } from 'vitest';
import { AgentSandbox } from '../../agents/agent-sandbox.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

it('preflight warns of each check that asks systemd and has little time for the answer', () => {
  const sandbox = new AgentSandbox('fifo', {});
  onTestFinished(() => sandbox.close());
  const write = (name: string, code: string) => sandbox.writeExecutable(name, `#!/bin/sh\n${code}\n`);
  const query = `"${write('systemctl', 'true')} --quiet is-active nginx"`;
  const checks = {
    direct: `${query}\nfall 2`,
    inside: write('inside', 'true || service nginx status'),
    advised: `${query}\ntimeout 10`,
    patient: `${query}\nfall 5`,
    repairing: write('repairing', '# systemctl status nginx\ntrue || systemctl restart nginx'),
  };
  const blocks = Object.entries(checks).map(
    ([name, text]) => `vrrp_script ${name} {\nscript ${text}\ninterval 2\n}\n`,
  );
  const lines = `track_script {\n${Object.keys(checks).join('\n')}\n}`;
  const { plan } = planNodes(renderVrrpPair({ before: blocks.join(''), lines }));
  const world = new StubWorld(plan);
  onTestFinished(() => world.remove());
  const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
  expect(status, output).toBe(0);
  const warned = ['check-direct', 'check-inside'];
  expect(output.match(/(?<=Warning: lb2: the check )\S+(?= asks systemd)/g)).toEqual(warned);
});

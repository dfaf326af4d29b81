import { expect, it, onTestFinished } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

it.skipIf(!requireTool('flock')).each([
  ['systemctl', 'exit 1', ['0']],
  ['systemctl', 'sleep 9', ['0']],
  ['systemctl', 'exit 3', ['0', '1']],
  ['systemctl', 'touch "$0.once"; exit 1', ['0', '1']],
  ['check', 'exit 1', ['0', '1']],
])('a run of `%s is-active` that does `%s` gives the results %j', (program, failure, values) => {
  const sandbox = new TrackAgentSandbox('track-script');
  onTestFinished(() => sandbox.close());
  const path = sandbox.writeExecutable(program, `#!/bin/sh\nif rm "$0.once"; then ${failure}; fi\n`);
  sandbox.startResource('a', { command: `${path} is-active nginx`, timeout: '3' });
  sandbox.writeExecutable(`${program}.once`, '');
  sandbox.monitorAndWaitForCheck('a');
  expect(sandbox.getAttributeHistory('kp_a')).toEqual(values);
});

import { expect, it, onTestFinished } from 'vitest';
import { buildAttrdUpdaterStub } from './agents/attrd-updater-stub.ts';
import { ReactingWorld } from './emit/worlds/reacting-world.ts';
import { planNodes } from './memory-tree.ts';
import {
  attributeCalls,
  buildScriptOfCalls,
  clusterCalls,
  formatAnswers,
  unitCalls,
} from './real-answers.ts';
import { renderVrrpPair } from './vrrp-instance.ts';

it.each([
  ['node attributes', attributeCalls, 'attrd_updater() { sh updater "$@"; }'],
  ['systemd units', unitCalls, ''],
  ['the cluster', clusterCalls, 'pcs cluster start --all'],
])('the stubs answer questions about %s as the real programs do', (_, calls, setUp) => {
  const { plan } = planNodes(renderVrrpPair({ id: 50 }));
  const world = new ReactingWorld(plan);
  onTestFinished(() => world.remove());
  world.writeFile('updater', buildAttrdUpdaterStub('values', 'lb1'));
  world.writeFile('scripts/calls', `cd "$STUB_WORLD"\n${setUp}\n${buildScriptOfCalls(calls)}`);
  expect(world.runScript('calls', []).output).toBe(formatAnswers(calls));
});

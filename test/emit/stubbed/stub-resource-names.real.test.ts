import { expect, it, onTestFinished } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

it('check.sh checks a group without a VIP although another instance has the name of its clone', () => {
  const render = (priority: number): string =>
    renderVrrpInstance({ name: 'a-clone', priority }) +
    renderVrrpInstance({ id: 2, name: 'a', priority, addresses: [], lines: 'notify /usr/bin/true' });
  const world = new StubWorld(planNodes({ lb1: render(150), lb2: render(100) }).plan);
  onTestFinished(() => world.remove());
  expect(world.callScriptFunctions('check.sh', 'list_groups_without_vip').output).toBe('a\n');
});

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AgentSandbox, ocfStatuses } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub, setStubbedAttribute } from './attrd-updater-stub.ts';

let sandbox: AgentSandbox;

beforeEach(() => {
  sandbox = new AgentSandbox('preempt-delay', {
    CRM_meta_on_node: 'lb1',
    name: 'kp_test',
    delay: '60',
    addresses: '192.0.2.1 2001:db8::1',
    watch: 'kp_link lt 1 kp_check eq 1',
  });
  const updater = buildAttrdUpdaterStub(join(sandbox.folder, 'daemon'), 'lb1');
  const recorder = `[ "$1" = -Q ] || echo "$*" >>${sandbox.folder}/attributes`;
  sandbox.writeExecutable('bin/attrd_updater', `#!/bin/sh\n${recorder}\n${updater}`);
  // This stub of `ip` takes its last argument as an IP address. It prints that address only if the test has created a
  // marker file for it. `ip monitor` prints a change that the test reports within three seconds.
  sandbox.writeExecutable(
    'bin/ip',
    `#!/bin/sh
    cd ${sandbox.folder}
    if [ "$2" = monitor ]; then
      while [ -f reports-changes ] && ! cat change; do sleep 0.05; done
      exit
    fi
    for address; do :; done
    [ ! -f "has $address" ] || echo "2: eth0 inet $address/24"\n`,
  );
});
afterEach(() => sandbox.close());

const setNodeAttribute = (attribute: string, value: string) =>
  setStubbedAttribute(join(sandbox.folder, 'daemon'), attribute, 'lb1', value);
const simulateVipAdded = (address: string) => writeFileSync(join(sandbox.folder, `has ${address}`), '');
const simulateVipRemoved = (address: string) => rmSync(join(sandbox.folder, `has ${address}`));

/**
 * Rewrites the agent's state file, so that the preempt delay appears to have started the given number of seconds ago.
 */
function simulateElapsedDelay(seconds: number): void {
  const state = join(sandbox.folder, 'state', 'preempt-delay-agent.state');
  expect(existsSync(state)).toBe(true);
  const [uptime = ''] = readFileSync('/proc/uptime', 'utf8').split('.');
  writeFileSync(state, `${Number(uptime) - seconds} 1\n`);
}

describe('the agent ocf:kp2pcm:preempt-delay', () => {
  it.each(['/bin/sh', '/bin/bash'])(
    'sets its attribute to 1 from its start until the delay has passed: %s',
    (shell) => {
      expect(sandbox.runAction('start', {}, shell)).toMatchObject({
        status: 0,
        log: expect.stringContaining('delay of 60 s has started'),
      });
      sandbox.runRecurringMonitor({}, shell);
      simulateElapsedDelay(55);
      expect(sandbox.runRecurringMonitor({}, shell)).toEqual({ status: ocfStatuses.running, log: '' });
      simulateElapsedDelay(60);
      expect(sandbox.runRecurringMonitor({}, shell).log).toMatch(/delay is over/);
      sandbox.runRecurringMonitor({}, shell);
      expect(sandbox.getAttributeHistory()).toEqual(['1', '1', '1', '0', '0']);
    },
  );

  it('does not wait if the delay is 0', () => {
    sandbox.runAction('start', { delay: '0' });
    expect(sandbox.getAttributeHistory()).toEqual(['0']);
  });

  it.each(['192.0.2.1', '2001:db8::1'])('does not wait if the node already holds the VIP %s', (address) => {
    simulateVipAdded(address);
    sandbox.runAction('start');
    expect(sandbox.getAttributeHistory()).toEqual(['0']);
  });

  it('ends the delay when the node gets a VIP, and does not restart it when the VIP leaves', () => {
    sandbox.runAction('start');
    simulateVipAdded('192.0.2.1');
    sandbox.runRecurringMonitor();
    simulateVipRemoved('192.0.2.1');
    sandbox.runRecurringMonitor();
    expect(sandbox.getAttributeHistory()).toEqual(['1', '0', '0']);
  });

  it('restarts the whole delay whenever a failed link or check bans the node', () => {
    setNodeAttribute('kp_link', '1');
    setNodeAttribute('kp_check', '0');
    sandbox.runAction('start');
    simulateElapsedDelay(60);
    sandbox.runRecurringMonitor();
    setNodeAttribute('kp_link', '0');
    sandbox.runRecurringMonitor();
    setNodeAttribute('kp_link', '1');
    sandbox.runRecurringMonitor();
    simulateElapsedDelay(60);
    sandbox.runRecurringMonitor();
    setNodeAttribute('kp_check', '1');
    sandbox.runRecurringMonitor();
    expect(sandbox.getAttributeHistory()).toEqual(['1', '0', '1', '1', '0', '1']);
  });

  it('restarts the delay when a check fails, even if the node still holds a VIP', () => {
    simulateVipAdded('192.0.2.1');
    sandbox.runAction('start');
    setNodeAttribute('kp_check', '1');
    sandbox.runRecurringMonitor();
    simulateVipRemoved('192.0.2.1');
    setNodeAttribute('kp_check', '0');
    sandbox.runRecurringMonitor();
    expect(sandbox.getAttributeHistory()).toEqual(['0', '1', '1']);
  });

  /** Starts the agent, calls `change`, and lets the kernel report a changed address. No monitor runs. */
  function reportAfterStart(line: string, change: () => unknown): string[] {
    writeFileSync(join(sandbox.folder, 'reports-changes'), '');
    sandbox.runAction('start');
    change();
    sandbox.writeExecutable('change', `${line}\n`);
    sandbox.waitForRecordedLines(0);
    return sandbox.getAttributeHistory();
  }

  it.each([
    ['inet 192.0.2.1/24', ['1', '0']],
    ['inet6 2001:db8::1/64', ['1', '0']],
    ['inet 192.0.2.11/24', ['1']],
  ])('between two monitors, the new address %s leaves the values %j', (address, values) => {
    expect(reportAfterStart(`2: eth0 ${address}`, () => simulateVipAdded('192.0.2.1'))).toEqual(values);
  });

  it('restarts the delay when a failure takes the VIP away between two monitors', () => {
    simulateVipAdded('192.0.2.1');
    const fail = () => [setNodeAttribute('kp_check', '1'), simulateVipRemoved('192.0.2.1')];
    expect(reportAfterStart('Deleted 2: eth0 inet 192.0.2.1/24', fail)).toEqual(['0', '1']);
  });

  it('does not restore its attribute when an address changes after its stop', () => {
    const stop = () => sandbox.runAction('stop');
    expect(reportAfterStart('Deleted 2: eth0 inet 192.0.2.1/24', stop)).toEqual(['1', 'gone']);
  });

  it('is not running before its start and after its stop, which deletes the attribute', () => {
    expect(sandbox.runRecurringMonitor().status).toBe(ocfStatuses.notRunning);
    sandbox.runAction('start');
    expect(sandbox.runAction('monitor').status).toBe(ocfStatuses.running);
    expect(sandbox.runAction('stop').status).toBe(0);
    expect(sandbox.runRecurringMonitor().status).toBe(ocfStatuses.notRunning);
    expect(sandbox.getAttributeHistory()).toEqual(['1', 'gone']);
    expect(sandbox.runAction('stop', { addresses: '; rm', name: '; rm', watch: '*' }).status).toBe(0);
  });

  it('keeps its attribute during its own restart on a node that holds a VIP, so that nothing moves', () => {
    simulateVipAdded('192.0.2.1');
    sandbox.runAction('start');
    sandbox.runAction('stop');
    sandbox.runAction('start');
    expect(sandbox.getAttributeHistory()).toEqual(['0', '0']);
  });

  it.each([
    ['no name', { name: '' }],
    ['a delay that is not a number', { delay: '6s' }],
    ['an address with a prefix length', { addresses: '192.0.2.1/24' }],
    ['a comparison without a value', { watch: 'kp_link lt' }],
    ['an unknown comparison', { watch: 'kp_link ne 1' }],
    ['a limit that is not a number', { watch: 'kp_link lt x' }],
  ])('refuses %s', (_, parameters) => {
    const { status, log } = sandbox.runAction('validate-all', parameters);
    expect(status).toBe(ocfStatuses.notConfigured);
    expect(log).not.toBe('');
    expect(sandbox.runAction('validate-all')).toEqual({ status: 0, log: '' });
  });
});

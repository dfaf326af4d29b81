import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines } from './understand-text.ts';

describe('the initial state of an instance', () => {
  it.each([
    ['', 'BACKUP'],
    ['priority 255', 'MASTER'],
    ['state BACKUP\npriority 255', 'BACKUP'],
    ['state MASTER\nstate SLAVE', 'BACKUP'],
    ['state SLAVE\nstate MASTER', 'MASTER'],
    ['state SLAVE\npriority 255', 'BACKUP'],
  ])('with the lines %j is %s', (lines, state) => {
    expect(parseInstanceWithLines(lines).instance.state.value).toBe(state);
  });

  it('causes a message if state BACKUP follows state MASTER, but not in the other order', () => {
    expect(parseInstanceWithLines('state MASTER\npriority 9\nstate BACKUP').codes).toContain('KP107');
    expect(parseInstanceWithLines('state BACKUP\npriority 9\nstate MASTER').codes).not.toContain('KP107');
  });

  it('does not raise the priority to 255 if an invalid state follows state MASTER', () => {
    expect(parseInstanceWithLines('state MASTER\nstate SLAVE').instance.priority.value).toBe(100);
  });

  it('is BACKUP despite state MASTER with AH authentication, so that nopreempt applies', () => {
    const parseInstanceWithAuthentication = (...authentication: string[]) =>
      parseInstanceWithLines(
        `state MASTER\npriority 120\nnopreempt\nauthentication {\n${authentication.join('\n')}\n}`,
      ).instance;
    expect(parseInstanceWithAuthentication('auth_type AH', 'auth_pass x').state.value).toBe('BACKUP');
    expect(parseInstanceWithAuthentication('auth_type AH', 'auth_pass x').preempts.value).toBe(false);
    expect(parseInstanceWithAuthentication('auth_type PASS', 'auth_pass x').state.value).toBe('MASTER');
    expect(parseInstanceWithAuthentication('auth_type AH').state.value).toBe('MASTER');
  });
});

describe('preempt_delay', () => {
  it.each([
    ['priority 255\npreempt_delay 5', 0],
    ['state BACKUP\npriority 255\npreempt_delay 5', 5000],
    ['state BACKUP\npriority 255\nnopreempt\npreempt_delay 5', 5000],
    ['preempt_delay 12\npreempt_delay 2000', 0],
    ['preempt_delay 5m', 0.005],
    ['preempt_delay .25', 250],
  ])('with the lines %j is %d ms', (lines, milliseconds) => {
    expect(parseInstanceWithLines(lines).instance.preemptDelayMs.value).toBe(milliseconds);
  });
});

describe('strict mode', () => {
  const strict = 'global_defs {\nvrrp_strict\n}';

  it('starts only the address owner as MASTER, and resets preempt_delay and down_timer_adverts', () => {
    const { instance } = parseInstanceWithLines(
      'state MASTER\npriority 150\nnopreempt\ndown_timer_adverts 4',
      strict,
    );
    expect(instance.state.value).toBe('BACKUP');
    expect(instance.preempts.value).toBe(false);
    expect(instance.downTimerAdverts.value).toBe(3);
    expect(parseInstanceWithLines('preempt_delay 5', strict).instance.preemptDelayMs.value).toBe(0);
    expect(parseInstanceWithLines('state BACKUP\npriority 255', strict).instance.state.value).toBe('MASTER');
  });

  it('can be turned off and on for one instance', () => {
    expect(
      parseInstanceWithLines('strict_mode off\npreempt_delay 5', strict).instance.preemptDelayMs.value,
    ).toBe(5000);
    expect(parseInstanceWithLines('strict_mode\npreempt_delay 5').instance.preemptDelayMs.value).toBe(0);
  });
});

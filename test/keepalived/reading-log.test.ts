import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

function parseVrrpScriptWithLines(lines: string) {
  return parseKeepalivedConf(`vrrp_script chk {\nscript "/bin/check"\n${lines}\n}`).value.scripts[0];
}

describe('numbers with rubbish behind them', () => {
  it.each([
    ['rise 2x', 'rise', 2],
    ['rise 5\nrise x', 'rise', 1],
    ['fall -3', 'fall', 1],
    ['weight 0x10', 'weight', 0],
    ['weight -300x', 'weight', -300],
    ['weight ""', 'weight', 0],
    ['interval 2s', 'intervalMs', 2000],
    ['interval soon', 'intervalMs', 1000],
    ['interval 4\ninterval 5000', 'intervalMs', 4000],
    ['timeout 2s', 'timeoutMs', 2000],
    ['interval 3\ntimeout -1', 'timeoutMs', 3000],
  ] as const)('in a vrrp_script %j makes %s %i: the digits before it count', (lines, field, value) => {
    expect(parseVrrpScriptWithLines(lines)?.[field]).toBe(value);
  });

  it('spoil an identifier and a priority, whose readers are strict', () => {
    expect(parseInstanceWithLines('priority 150\npriority 200x').instance.priority.value).toBe(100);
    expect(parseInstanceWithLines('virtual_router_id 52x').instance.virtualRouterId.value).toBe(1);
  });

  it('count in down_timer_adverts, of the instance and of global_defs', () => {
    expect(parseInstanceWithLines('down_timer_adverts 7x').instance.downTimerAdverts.value).toBe(7);
    const globals = 'global_defs {\nvrrp_down_timer_adverts 4x\n}';
    expect(parseInstanceWithLines('', globals).instance.downTimerAdverts.value).toBe(4);
  });

  it('count in the weight of a track entry; one out of range leaves the definition’s', () => {
    const script = 'vrrp_script chk {\nscript "/bin/check"\nweight -300\n}';
    const parseTrackScriptEntry = (entry: string) =>
      parseInstanceWithLines(`track_script {\n${entry}\n}`, script).instance.trackScripts[0];
    expect(parseTrackScriptEntry('chk weight 5x')?.weight).toBe(5);
    expect(parseTrackScriptEntry('chk weight 254')?.weight).toBe(253);
    expect(parseTrackScriptEntry('chk weight 255 reverse')).toMatchObject({ weight: -300, reverse: true });
  });
});

describe('seconds', () => {
  it.each([
    ['advert_int 1s', 1000],
    ['advert_int 20000s', 1000],
    ['version 3\nadvert_int 20000s', 20],
    ['version 3\nadvert_int .015', 20],
    ['version 3\nadvert_int 0', 1000],
  ])('%j: the point moves six places before the rubbish is isolated: %i ms', (lines, milliseconds) => {
    expect(parseInstanceWithLines(lines).instance.advertIntervalMs.value).toBe(milliseconds);
  });
});

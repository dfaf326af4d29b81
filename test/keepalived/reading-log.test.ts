import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

function parseVrrpScriptWithLines(lines: string) {
  return parseKeepalivedConf(`vrrp_script chk {\nscript "/bin/check"\n${lines}\n}`).value.scripts[0];
}

describe('a malformed or out-of-range number', () => {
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
  ] as const)('in the vrrp_script lines %j sets %s to %i', (lines, field, value) => {
    expect(parseVrrpScriptWithLines(lines)?.[field]).toBe(value);
  });

  it('is discarded in priority and virtual_router_id', () => {
    expect(parseInstanceWithLines('priority 150\npriority 200x').instance.priority.value).toBe(100);
    expect(parseInstanceWithLines('virtual_router_id 52x').instance.virtualRouterId.value).toBe(1);
  });

  it('is read up to the first letter in down_timer_adverts and vrrp_down_timer_adverts', () => {
    expect(parseInstanceWithLines('down_timer_adverts 7x').instance.downTimerAdverts.value).toBe(7);
    const globals = 'global_defs {\nvrrp_down_timer_adverts 4x\n}';
    expect(parseInstanceWithLines('', globals).instance.downTimerAdverts.value).toBe(4);
  });

  it('in a track_script weight is read up to the first letter, and 255 falls back to the vrrp_script weight', () => {
    const script = 'vrrp_script chk {\nscript "/bin/check"\nweight -300\n}';
    const parseTrackScriptEntry = (entry: string) =>
      parseInstanceWithLines(`track_script {\n${entry}\n}`, script).instance.trackScripts[0];
    expect(parseTrackScriptEntry('chk weight 5x')?.weight).toBe(5);
    expect(parseTrackScriptEntry('chk weight 254')?.weight).toBe(253);
    expect(parseTrackScriptEntry('chk weight 255 reverse')).toMatchObject({ weight: -300, reverse: true });
  });
});

describe('an unusual advert_int', () => {
  it.each([
    ['advert_int 1s', 1000],
    ['advert_int 20000s', 1000],
    ['version 3\nadvert_int 20000s', 20],
    ['version 3\nadvert_int .015', 20],
    ['version 3\nadvert_int 0', 1000],
  ])('in %j is read as %i ms, as Keepalived does', (lines, milliseconds) => {
    expect(parseInstanceWithLines(lines).instance.advertIntervalMs.value).toBe(milliseconds);
  });
});

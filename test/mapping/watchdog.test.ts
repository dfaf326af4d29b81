import { describe, expect, test } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { computeWatchdogFencing } from '../../src/plan/watchdog.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const configureNodes = (count: number) =>
  Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `lb${index + 1}`,
      renderVrrpInstance({ id: 51, name: 'VI_1', priority: 150 - 10 * index, addresses: ['192.0.2.10/24'] }),
    ]),
  );
const watchdog = { agents: 'standard', fencing: 'watchdog' } as const;
const planThree = (options: TranslateOptions = watchdog) => planNodes(configureNodes(3), options);
const listErrors = (count: number, options: TranslateOptions) =>
  translateNodes(configureNodes(count), options).diagnostics.flatMap(({ severity, code }) =>
    severity === 'error' ? code : [],
  );

function readYaml(text: string): TranslateOptions {
  const { value } = readCompanion(text, 'kp2pcm.yaml');
  if (!value) throw new Error(`not valid: ${text}`);
  return { agents: 'standard', companion: value };
}

describe('a plan with fencing by watchdog', () => {
  test('enables sbd without opening the watchdog, and makes Pacemaker wait for the reset', () => {
    const { plan, diagnostics } = planThree();
    expect(plan.commands.map(({ argv }) => argv.join(' ')).slice(2, 4)).toEqual([
      'pcs stonith sbd enable watchdog=/dev/watchdog SBD_WATCHDOG_TIMEOUT=7 SBD_DELAY_START=23 SBD_SYNC_RESOURCE_STARTUP=yes --no-watchdog-validation --force',
      'pcs property set stonith-enabled=true stonith-watchdog-timeout=16 stonith-timeout=67s dc-deadtime=20s no-quorum-policy=stop',
    ]);
    expect(diagnostics.map(({ code }) => code)).not.toContain('KP303');
  });

  test('waits longer with a quorum device, whose vote can take sync_timeout', () => {
    const { plan } = planNodes(configureNodes(2), { ...watchdog, quorumDevice: 'witness' });
    expect(plan.cluster).toMatchObject({
      tokenMs: 3000,
      watchdog: { timeoutS: 7, waitS: 20, startDelayS: 31 },
    });
  });

  test('states the failover time with the wait in the report', () => {
    const report = emitArtefacts(planThree().plan).find(({ name }) => name === 'MIGRATION.md')?.text;
    expect(report).toContain('**A failover after a node failure takes about 23.9 s.**');
    expect(report).toMatch(/ The active node dies[^|]* \| up to 3\.\d s \| up to 23\.9 s \|/m);
  });

  test('is the same if kp2pcm.yaml asks for it, and the option overrides the file', () => {
    const yaml = readYaml('fencing: watchdog\n');
    expect(planThree(yaml).plan.cluster.watchdog).toEqual(planThree().plan.cluster.watchdog);
    const off = planThree({ ...yaml, fencing: 'none' });
    const on = planThree({ ...readYaml('fencing: none\n'), fencing: 'watchdog' });
    expect([off, on].map(({ plan }) => plan.cluster.fencing)).toEqual(['none', 'watchdog']);
    for (const { diagnostics } of [off, on]) expect(diagnostics.map(({ code }) => code)).toContain('KP441');
  });

  test('has its own plan ID, so that a rollback.sh that does not know of sbd refuses to run', () => {
    expect(planThree().plan.planId).not.toBe(planThree({ agents: 'standard' }).plan.planId);
  });

  test('accepts a Filesystem resource, which is an error without fencing', () => {
    const disk = readYaml(
      'services:\n  data:\n    agent: ocf:heartbeat:Filesystem\n    follows: VI_1\n    parameters: { device: /dev/sdb, directory: /srv, fstype: ext4 }\n',
    );
    expect(listErrors(3, disk)).toEqual(['KP360']);
    expect(listErrors(3, { ...disk, ...watchdog })).toEqual([]);
  });
});

describe('fencing by watchdog is refused', () => {
  test('for a pair without a third vote', () => {
    expect(listErrors(2, watchdog)).toEqual(['KP560']);
  });

  test('if the cluster ignores the loss of quorum', () => {
    expect(listErrors(3, { ...watchdog, quorum: 'ignore' })).toEqual(['KP561']);
  });
});

test.each(
  [100, 1300, 3000, 10_000, 999_000].flatMap((token) => [0, 4000, 30_000].map((sync) => [token, sync])),
)(
  'the sbd and fencing timeouts leave enough margin for a token of %i ms and a sync_timeout of %i ms',
  (tokenMs, syncMs) => {
    const { timeoutS, waitS, fencingTimeoutS, startDelayS } = computeWatchdogFencing(tokenMs, syncMs);
    expect(timeoutS * 1000).toBeGreaterThan(Math.max(4999, syncMs, 2 * tokenMs));
    expect(waitS).toBeGreaterThanOrEqual(2 * timeoutS);
    expect(waitS).toBeGreaterThan(syncMs / 1000 + timeoutS + 4);
    expect(fencingTimeoutS).toBeGreaterThan(1.2 * waitS);
    expect(startDelayS * 1000).toBeGreaterThanOrEqual(2.2 * tokenMs + syncMs + waitS * 1000);
  },
);

// check-forms.real.test.ts compares the rule itself with Keepalived.
import { spawnSync } from 'node:child_process';
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { StubWorld } from '../emit/worlds/stub-world.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { AgentSandbox } from './agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

/** Writes a script that everybody can change, and translates a configuration that uses it for every purpose. */
function prepare(sandbox: AgentSandbox, security = 'enable_script_security') {
  onTestFinished(() => sandbox.close());
  sandbox.writeExecutable('bin/logger', `#!/bin/sh\necho "$4" | grep -o 'refuses' >>${sandbox.record}\n`);
  sandbox.writeExecutable('bin/crm_attribute', '#!/bin/sh\necho off\n');
  const script = sandbox.writeExecutable('script', `#!/bin/sh\necho ran >>${sandbox.record}\n`);
  chmodSync(script, 0o777);
  const { plan } = planNodes(
    renderVrrpPair({
      before: `global_defs {\nscript_user root\n${security}\nstartup_script ${script}
notify_fifo ${sandbox.folder}/pipe\nnotify_fifo_script ${script}\n}\nvrrp_script a {\nscript ${script}\ntimeout 60\n}\n`,
      lines: `track_script {\na\n}\nnotify_master ${script}`,
    }),
  );
  const getParameters = (id: string) => ({
    ...getResourceLookupTables(plan).primitives.find((one) => one.id === id)?.attributes,
  });
  return { script, plan, getParameters };
}

describe.skipIf(!requireRoot('root must own the scripts'))('enable_script_security', () => {
  it('turns an unsafe check off at each start, and on again as soon as it is repaired', () => {
    const sandbox = new TrackAgentSandbox('track-script');
    const { script, getParameters } = prepare(sandbox);
    sandbox.startResource('a', getParameters('check-a'));
    for (const mode of [0o777, 0o755, 0o777]) {
      chmodSync(script, mode);
      sandbox.monitorAndWaitForCheck('a');
    }
    sandbox.startResource('a', getParameters('check-a'));
    expect(sandbox.readRecordedLines()).toEqual(['refuses', 'ran', 'ran', 'refuses']);
    expect(sandbox.getAttributeHistory('kp_check_a')).toEqual(['absent', '0', 'absent']);
  });

  it('also tests a script that appears after the start', () => {
    const sandbox = new TrackAgentSandbox('track-script');
    const { script, getParameters } = prepare(sandbox);
    rmSync(script);
    sandbox.startResource('a', getParameters('check-a'));
    chmodSync(sandbox.writeExecutable('script', '#!/bin/sh\n'), 0o777);
    sandbox.monitorAndWaitForCheck('a');
    expect(sandbox.getAttributeHistory('kp_check_a')).toEqual(['absent']);
  });

  it('does not apply to a configuration without that keyword', () => {
    const sandbox = new TrackAgentSandbox('track-script');
    sandbox.startResource('a', prepare(sandbox, '').getParameters('check-a'));
    expect(sandbox.readRecordedLines()).toEqual(['ran']);
  });

  it.each([
    ['unsafe', 'unsafe', ['refuses', 'refuses']],
    ['unsafe', 'safe', ['refuses', 'ran']],
    ['safe', 'unsafe', ['ran']],
  ])('handles a notify script that is %s at the start and %s later: %j', (first, later, lines) => {
    const sandbox = new AgentSandbox('notify', { CRM_meta_on_node: 'lb1' });
    const { script, getParameters } = prepare(sandbox);
    chmodSync(script, first === 'safe' ? 0o755 : 0o777);
    sandbox.runAction(
      'start',
      { ...getParameters('notify-VI_1'), fifo: '', rules: '' },
      undefined,
      'notify-VI_1',
    );
    chmodSync(script, later === 'safe' ? 0o755 : 0o777);
    sandbox.runAction('start', { tell: 'notify-VI_1' });
    expect(sandbox.waitForRecordedLines(lines.length)).toEqual(lines);
  });

  it('tests a trusted notify script again at the next start', () => {
    const sandbox = new AgentSandbox('notify', { CRM_meta_on_node: 'lb1' });
    const { script, getParameters } = prepare(sandbox);
    const parameters = { ...getParameters('notify-VI_1'), fifo: '', rules: '' };
    const run = (action: string) => sandbox.runAction(action, parameters, undefined, 'notify-VI_1');
    chmodSync(script, 0o755);
    run('start');
    run('stop');
    chmodSync(script, 0o777);
    run('start');
    sandbox.runAction('start', { tell: 'notify-VI_1' });
    expect(sandbox.waitForRecordedLines(1)).toEqual(['refuses', 'refuses']);
  });

  it('refuses the reader of a FIFO', () => {
    const sandbox = new AgentSandbox('fifo', {});
    const parameters = prepare(sandbox).getParameters('fifo-pipe');
    expect(['start', 'stop'].map((action) => sandbox.runAction(action, parameters).status)).toEqual([0, 0]);
    expect(sandbox.waitForRecordedLines(1)).toEqual(['refuses']);
  });

  it('refuses a startup_script until it is repaired', () => {
    const sandbox = new AgentSandbox('fifo', {});
    const { script, plan } = prepare(sandbox);
    const [test, dropIn] = ['run-if-safe', 'pacemaker.service.d/kp2pcm.conf'].map((end) =>
      plan.files.find(({ path }) => path.endsWith(end)),
    );
    expect(dropIn?.content).toContain(` /bin/sh ${test?.path} ${script}\n`);
    const program = sandbox.writeExecutable('test', test?.content ?? '');
    for (const mode of [0o777, 0o755]) {
      chmodSync(script, mode);
      spawnSync('/bin/sh', [program, script], {
        env: { PATH: `${join(sandbox.folder, 'bin')}:/usr/bin:/bin` },
      });
    }
    expect(sandbox.readRecordedLines()).toEqual(['refuses', 'ran']);
  });

  it('stops preflight with a command that repairs the script, and never tries an unsafe check', () => {
    const sandbox = new AgentSandbox('fifo', {});
    const { plan } = prepare(sandbox);
    // A plan from one file lists the scripts of only one node.
    const scripts = plan.scripts?.filter(({ node }) => node === 'lb1') ?? [];
    const world = new StubWorld({ ...plan, scripts });
    onTestFinished(() => world.remove());
    const runPreflight = (...options: string[]) =>
      world.runScript('migrate.sh', ['--step', 'preflight', ...options]);
    const { status, output } = runPreflight();
    expect(status).toBe(1);
    expect(runPreflight('--accept-differences')).toMatchObject({
      status: 0,
      output: expect.stringContaining('Warning: lb2: enable_script_security turns'),
    });
    expect(sandbox.readRecordedLines()).toEqual([]);
    spawnSync('sh', ['-c', /chown -h .*/.exec(output)?.[0] ?? '']);
    expect([runPreflight().status, sandbox.readRecordedLines()]).toEqual([0, ['ran', 'ran']]);
  });
});

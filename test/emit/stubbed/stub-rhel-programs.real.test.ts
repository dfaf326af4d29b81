import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { agentText } from '../../../templates/agents/index.ts';
import { getAgentPath } from '../../agents/agent-sandbox.ts';
import { ensureRhelPrograms } from '../../nodes/other-systems/rhel-programs.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { samplePlans } from '../sample-plans.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

describe.skipIf(!requireTool('micromamba') || !requireRoot('a test replaces /bin/sh'))(
  'with the programs of RHEL 8,',
  () => {
    let programs = '';
    beforeAll(async () => {
      programs = join(await ensureRhelPrograms(), 'programs');
    });

    it('a pair is migrated, checked and rolled back', () => {
      const world = new ReactingWorld(samplePlans['pair'] as Plan);
      onTestFinished(() => world.remove());
      const run = (script: string, ...words: string[]) => {
        const PATH = `${world.folder}/bin:${programs}:${process.env['PATH']}`;
        const { status, output } = world.runScript(script, words, { PATH, KP_SSH: 'eval stand_in ssh' });
        expect(status, output).toBe(0);
        expect(output).not.toMatch(/: line \d+: |\b(?:find|sed|awk|tar): |--help' for more/);
        return output;
      };
      world.writeFile('scripts/versions', 'echo "$BASH_VERSION"; find --version');
      expect(run('versions')).toMatch(/^4\.4\..*\n.* 4\.6\.0/);
      run('migrate.sh', '--yes');
      expect(world.listSystemdUnits('on')).toEqual(['lb1-pacemaker', 'lb2-pacemaker']);
      run('check.sh');
      run('rollback.sh', '--yes');
      expect(world.listSystemdUnits('on')).toEqual(['lb1-keepalived', 'lb2-keepalived']);
    });

    it('a check still fails if /tmp is full', () => {
      const code = `mount -t tmpfs none /run; cp "$1" /run/track-script; cd /run
      printf '#! /bin/sh -e\\nexit 1\\n' >check
      printf '#!/bin/sh\\necho "$*" >>/run/attributes\\n' >attrd_updater
      chmod +x check attrd_updater
      mount -t tmpfs -o size=4k none /tmp; head -c 4096 /dev/zero >/tmp/filler
      mkdir links; ln -s ${programs}/* links; mount -t overlay -o lowerdir=links:/bin none /bin
      export PATH=/run:$PATH OCF_RESKEY_name=result OCF_RESKEY_command=/run/check OCF_RESKEY_user=root
      /bin/sh --version; /bin/sh track-script meta-data; /bin/sh track-script start; cat attributes`;
      const namespaces = ['--pid', '--fork', '--mount-proc'];
      const words = [...namespaces, 'bash', '-ec', code, 'bash', getAgentPath('track-script')];
      const { stdout, stderr } = spawnSync('unshare', words, { encoding: 'utf8' });
      expect(stdout, stderr).toMatch(/^GNU bash, version 4\.4\..*<\/resource-agent>\n-n result -U 1 /s);
    });
  },
);

it('agents use a here-document only for their help, because the sh of RHEL 8 needs room in /tmp for it', () => {
  expect(
    Object.values(agentText).flatMap((text) => text.match(/.*<<-?['"]?\w.*\n(?!usage: )/g) ?? []),
  ).toEqual([]);
});

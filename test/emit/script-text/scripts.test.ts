import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Artefact } from '../../../src/emit/output-files.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { samplePlans } from '../sample-plans.ts';

const scripts: ReadonlyMap<string, Artefact> = new Map(
  Object.entries(samplePlans).flatMap(([name, plan]) =>
    renderMigrationScripts(plan).map((script) => [`${script.name}, ${name}`, script] as const),
  ),
);

function getScriptText(name: string, script: string): string {
  const found = scripts.get(`${script}, ${name}`)?.text;
  if (found === undefined) throw new Error(`no ${script} of ${name}`);
  return found;
}

describe('every script', () => {
  it('passes "bash -n", starts with #!/bin/bash and is executable', () => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-scripts-'));
    try {
      for (const [name, { text }] of scripts) writeFileSync(join(folder, name.replaceAll(/\W/g, '-')), text);
      const program = 'for script in *; do bash -n "$script" 2>&1 || true; done';
      expect(execFileSync('bash', ['-c', program], { cwd: folder, encoding: 'utf8' })).toBe('');
    } finally {
      rmSync(folder, { recursive: true });
    }
    for (const { text, executable } of scripts.values()) {
      expect(text).toMatch(/^#!\/bin\/bash\n/);
      expect(executable).toBe(true);
    }
  });

  it('uses none of the listed features that are newer than bash 4.4', () => {
    const newer = /\$\{[^}]*@[UuLKk]\}|wait -[fp]|local -I|EPOCH(?:SECONDS|REALTIME)|BASH_ARGV0|SRANDOM/;
    for (const [name, { text }] of scripts) expect(text, name).not.toMatch(newer);
  });
});

describe('the scripts of a plan', () => {
  it('all have the same PLAN_ID line', () => {
    for (const [name, { planId }] of Object.entries(samplePlans)) {
      for (const script of ['migrate.sh', 'backup.sh', 'rollback.sh', 'check.sh']) {
        expect(getScriptText(name, script).split('\n')).toContain(`PLAN_ID=${planId}`);
      }
    }
  });

  it('say in the header of migrate.sh that fencing is off, and leave out the list of differences', () => {
    const text = getScriptText('pair', 'migrate.sh');
    const head = text.slice(0, text.indexOf('\n\n'));
    expect(head).toMatch(/^# Risks +Fencing is off/m);
    const sentences = head.replaceAll(/\n# */g, ' ');
    const differences = samplePlans['pair']?.fates.filter(({ fate }) => fate === 'approximate') ?? [];
    expect(differences).not.toEqual([]);
    expect(differences.filter(({ reason }) => sentences.includes(reason))).toEqual([]);
  });

  it('contain the pcs commands as an administrator would type them, with a comment above a group', () => {
    expect(getScriptText('pair', 'migrate.sh')).toMatch(
      /\n\n {2}# the addresses of VI_1 move together \(from .+\)\n {2}pcs resource create VI_1_ip1 ocf:heartbeat:IPaddr2 ip=192\.0\.2\.50 /,
    );
    expect(getScriptText('pair', 'migrate.sh')).toContain(
      '  pcs constraint location VI_1 prefers lb1=1150 lb2=1100\n',
    );
  });

  it('contain assumed node names only in the variables NODE1 and NODE2', () => {
    const text = getScriptText('single file', 'migrate.sh');
    expect(text).toMatch(/^NODE1=node1 #/m);
    expect(text).toMatch(/^NODE2=node2 #/m);
    const code = text.split('\n').filter((line) => !/^\s*#/.test(line) && !line.startsWith('NODE'));
    expect(
      code.filter((line) => /(?<![\w-])node[12]\b/.test(line)).filter((line) => !line.includes('127.0.0.1')),
    ).toEqual([]);
  });

  it('embed the files to install unchanged, even with special shell characters', () => {
    const plan = samplePlans['hostile strings'];
    for (const { content } of plan?.files ?? [])
      expect(getScriptText('hostile strings', 'migrate.sh')).toContain(content);
  });
});

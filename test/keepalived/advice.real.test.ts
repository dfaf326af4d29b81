import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseFileWithKp2pcm } from '../daemon/compare-file.ts';
import { findInstalledKeepalived } from '../daemon/judge.ts';
import { collectHostRequirements } from '../daemon/named-things.ts';
import { KeepalivedSandbox } from '../daemon/stage.ts';
import { applySuggestion, collectMessages, withSuggestion } from './typical-mistakes.ts';

const judge = findInstalledKeepalived();

it.skipIf(!judge)(
  'keepalived --config-test accepts each configuration after the suggested correction is applied',
  async () => {
    if (!judge) return;
    const stage = new KeepalivedSandbox(judge);
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-advice-'));
    const complaints: string[] = [];
    try {
      for (const [what, text, code] of withSuggestion) {
        // Skip the suggestions for renamed keywords (KP150), because the installed Keepalived may use yet another name.
        if (code === 'KP150') continue;
        const suggestion = collectMessages(text).find((message) => message.code === code)?.suggestion;
        if (!suggestion) throw new Error(`${what}: no suggestion`);
        const file = join(folder, 'keepalived.conf');
        writeFileSync(file, applySuggestion(text, suggestion));
        const read = parseFileWithKp2pcm(file, 'lb1', judge.release);
        stage.installConfiguration(file, collectHostRequirements(read.text, read.configuration), []);
        const { status, output } = await stage.runKeepalived(file, ['--config-test']);
        if (status !== 0) complaints.push(`${what}: ${status} ${output}`);
      }
    } finally {
      stage.close();
      rmSync(folder, { recursive: true });
    }
    expect(complaints).toEqual([]);
  },
  300_000,
);

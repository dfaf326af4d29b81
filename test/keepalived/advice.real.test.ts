import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readFile } from '../daemon/compare-file.ts';
import { ownJudge } from '../daemon/judge.ts';
import { namedThings } from '../daemon/named-things.ts';
import { Stage } from '../daemon/stage.ts';
import { applySuggestion, collectMessages, withSuggestion } from './typical-mistakes.ts';

const judge = ownJudge();

it.skipIf(!judge)(
  'Keepalived has nothing to say of a text that was corrected as a message proposes',
  async () => {
    if (!judge) return;
    const stage = new Stage(judge);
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
        const read = readFile(file, 'lb1', judge.release);
        stage.place(file, namedThings(read.text, read.configuration), []);
        const { status, output } = await stage.run(file, ['--config-test']);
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

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { usePreloadedPcs } from '../preloaded-pcs.ts';
import { requireTool } from '../require-tool.ts';
import { findElementsByName, parseXml } from '../xml.ts';

const ready = ['pcs', 'cibadmin'].every(requireTool);
if (ready) usePreloadedPcs();

it.skipIf(!ready)(
  'pcs stores alert recipients unchanged, except for one with an apostrophe or with & and an umlaut',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-recipients-'));
    const file = join(folder, 'cib.xml');
    const runCommand = (...words: readonly string[]) =>
      spawnSync(words[0] ?? '', words.slice(1), { encoding: 'utf8' });
    writeFileSync(file, runCommand('cibadmin', '--empty').stdout);
    runCommand('pcs', '-f', file, 'alert', 'create', 'path=/bin/true', 'id=mail');
    const canPcsStoreRecipient = (address: string) => {
      const { status } = runCommand(
        'pcs',
        '-f',
        file,
        'alert',
        'recipient',
        'add',
        'mail',
        `value=${address}`,
      );
      const recipients = findElementsByName(parseXml(readFileSync(file, 'utf8')), 'recipient');
      return status === 0 && recipients.some(({ attributes }) => attributes['value'] === address);
    };
    const addresses = ['ops@x.com', 'Ops Team <ops@x.com>', 'a@x.com,b@x.com', 'käse@x.com'];
    expect(addresses.filter((address) => !canPcsStoreRecipient(address))).toEqual([]);
    expect(["o'brien@x.com", 'kä&se@x.com'].filter(canPcsStoreRecipient)).toEqual([]);
    rmSync(folder, { recursive: true, force: true });
  },
);

// These tests are part of page.real.test.ts, so that the page is built and the browser is started only once.

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Plan } from '../../src/index.ts';
import type { OpenPage, PageBrowser } from './browser.ts';
import { readOutputDirectory, readSampleFile, runKp2pcmIn } from './sample.ts';

const [lb1, lb2] = [readSampleFile('lb1.conf'), readSampleFile('lb2.conf')];

export function describeEditing(getBrowser: () => PageBrowser): void {
  function writeFiles(files: Iterable<readonly [string, string]>): string {
    const folder = mkdtempSync(join(getBrowser().folder, 'files-'));
    for (const [path, text] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return folder;
  }

  /** Opens the page that `kp2pcm page` writes for the sample pair, after a change in both files. */
  async function openPair(change = (text: string): string => text): Promise<OpenPage> {
    const folder = writeFiles(Object.entries({ 'lb1.conf': change(lb1), 'lb2.conf': change(lb2) }));
    const html = await runKp2pcmIn(folder, getBrowser(), ['page', 'lb1.conf', 'lb2.conf']);
    writeFileSync(join(folder, 'page.html'), html);
    return getBrowser().open(join(folder, 'page.html'));
  }

  async function pasteTwoFiles(second = lb2): Promise<OpenPage> {
    const open = await getBrowser().open();
    await open.paste(lb1);
    await open.click('button', 'Add an empty file');
    await open.find('textbox', 'Text of node2.conf');
    await open.paste(second);
    return open;
  }

  const isDownloadDisabled = (open: OpenPage): Promise<boolean> =>
    open.page.$eval('.download button', (button) => (button as HTMLButtonElement).disabled);

  describe('the editor', () => {
    it('shows the outcome of each line, and explains the line with the cursor', async () => {
      const open = await openPair();
      const json = await runKp2pcmIn(getBrowser().folder, getBrowser(), [
        '--emit=plan',
        'lb1.conf',
        'lb2.conf',
      ]);
      const outcomes = (JSON.parse(json) as Plan).fates.filter(({ file }) => file === 'lb1.conf');
      expect(await open.readTexts('.margin > div')).toEqual(
        lb1
          .split('\n')
          .map((_, at) => `${outcomes.find(({ line }) => line === at + 1)?.fate ?? ''} ${at + 1}`),
      );
      const explanation = expect.poll(async () => (await open.readTexts('.line-outcome')).join());
      await open.page.click('.margin > :nth-child(11)');
      await explanation.toContain('Line 11: not-needed. No instance has smtp_alert');
      for (let line = 11; line < 27; line++) await open.page.keyboard.press('ArrowDown');
      await explanation.toContain('Line 27: equivalent. Location score 1150');
      await explanation.toContain('pcs constraint location VI_WEB prefers lb1=1150 lb2=1100');
      await open.page.keyboard.type('x');
      await explanation.toContain('Line 27: unknown.');
    });

    it('undoes and redoes within one file', async () => {
      const open = await pasteTwoFiles();
      await open.page.keyboard.press('Enter');
      await open.page.keyboard.type('#ab');
      await open.paste(lb2.replace('priority 100', 'priority 90'));
      await open.click('radio', 'keepalived.conf');
      await open.page.focus('textarea');
      await open.pressWithControl('z');
      expect(await open.readEditor()).toBe('');
      await open.pressWithControl('z');
      await open.pressWithControl('y');
      expect(await open.readEditor()).toBe(lb1);
      await open.click('radio', 'node2.conf');
      await open.page.focus('textarea');
      for (const text of [`${lb2}\n#ab`, `${lb2}\n`, lb2]) {
        await open.pressWithControl('z');
        expect(await open.readEditor()).toBe(text);
      }
    });

    it('stays open and in sight on a phone while the first VIP is typed', async () => {
      const open = await getBrowser().open();
      await open.page.setViewport({ width: 375, height: 667 });
      await open.paste(
        'vrrp_instance A {\ninterface eth0\nvirtual_router_id 1\nvirtual_ipaddress {\n192.0.2\n}\n}',
      );
      for (const _ of '\n}\n}') await open.page.keyboard.press('ArrowLeft');
      await open.page.keyboard.type('.1');
      await open.waitForText('192.0.2.1/32');
      expect(await (await open.page.$('textarea'))?.isIntersectingViewport({ threshold: 0.9 })).toBe(true);
      await open.page.keyboard.type('00/24');
      expect(await open.readEditor()).toContain('192.0.2.100/24');
    });

    it('replaces a keepalived.conf that is chosen again, and asks if it has changed', async () => {
      const texts = { lb1, lb2, changed: lb2.replace('priority 100', 'priority 90') };
      const folder = writeFiles(
        Object.entries(texts).map(([name, text]) => [`${name}/keepalived.conf`, text]),
      );
      const open = await getBrowser().open();
      const choose = async (name: keyof typeof texts): Promise<void> => {
        await open.chooseFiles(join(folder, name, 'keepalived.conf'));
        await expect.poll(() => open.readEditor()).toBe(texts[name]);
      };
      for (const name of ['lb1', 'lb2', 'lb1', 'lb2'] as const) await choose(name);
      expect(open.questions).toEqual([]);
      open.agrees = true;
      await choose('changed');
      expect(open.questions).toEqual([expect.stringContaining('replace node2/keepalived.conf?')]);
      await open.waitForText('Keepalived priority: 90');
      expect(await open.readTexts('.node h3')).toEqual(['node1', 'node2']);
      open.agrees = false;
      await choose('lb2');
      await expect.poll(() => open.readTexts('.node h3')).toEqual(['node1', 'node2', 'node3']);
    });

    it('asks before edits are lost, and only then', async () => {
      const open = await openPair();
      await open.click('button', 'Compare with another configuration');
      await open.click('button', 'End the comparison');
      await open.click('button', 'Compare with another configuration');
      expect(open.questions).toEqual([]);
      await open.type('Text of lb1.conf', `${lb1}# new`, 'New');
      await open.click('button', 'End the comparison');
      await open.waitForText('End the comparison');
      open.agrees = true;
      await open.click('button', 'End the comparison');
      await open.find('button', 'Compare with another configuration');
      open.agrees = false;
      await open.paste(lb1);
      await open.click('button', 'Remove lb1.conf');
      await open.page.evaluate(() => location.reload());
      await expect
        .poll(() => open.questions.map((question) => question.split('?')[0]))
        .toEqual(['End the comparison', 'End the comparison', 'Remove lb1.conf', 'beforeunload']);
      expect(await open.readEditor()).toBe(lb1);
    });

    it('names a misspelt virtual_ipaddress first, and does not take its node for another cluster', async () => {
      const open = await pasteTwoFiles(lb2.replace('virtual_ipaddress', 'virtual_ipadress'));
      await expect.poll(async () => (await open.readTexts('.messages li'))[0]).toContain('virtual_ipadress');
      expect((await open.readTexts('main')).join()).not.toContain('separate clusters');
    });
  });

  describe('the download', () => {
    it.each(['/usr/bin/curl -u admin:Hunter-2 http://localhost/', '/opt/check Hunter-2'])(
      'is refused while the check %s is masked, also after an edit',
      async (command) => {
        const change = (text: string): string => text.replace('/usr/bin/killall -0 haproxy', command);
        const open = await openPair(change);
        expect((await open.readTexts('.download')).join()).toMatch(
          /masked secrets.*kp2pcm -o migration lb1.conf/,
        );
        expect(await isDownloadDisabled(open)).toBe(true);
        await open.paste((await open.readEditor()).replace('priority 150', 'priority 140'));
        await open.waitForText('Make your edits in the original files');
        expect(await isDownloadDisabled(open)).toBe(true);
        const originals = writeFiles(Object.entries({ 'lb1.conf': change(lb1), 'lb2.conf': change(lb2) }));
        await open.chooseFiles(join(originals, 'lb1.conf'), join(originals, 'lb2.conf'));
        await expect.poll(() => isDownloadDisabled(open)).toBe(false);
      },
    );

    it('assumes the names of pasted files, and with real names equals the output of its command', async () => {
      const open = await pasteTwoFiles();
      await open.waitForText('These node names are only assumed: node1, node2.');
      expect(await open.readTexts('.command')).toEqual([]);
      expect((await open.download()).get('migration/migrate.sh')).toMatch(
        /^ASSUMED=.*NODE1 priority VI_WEB 150.*NODE2 priority VI_WEB 100/ms,
      );
      await open.type('Node', 'b');
      await open.click('radio', 'keepalived.conf');
      await open.type('Node', 'a');
      const edited = lb1.replace('priority 150', 'priority 140');
      await open.paste(edited);
      await open.waitForText('Keepalived priority: 140');
      await open.waitForText('Once you have saved their texts');
      const files = await open.download();
      const folder = writeFiles(Object.entries({ 'keepalived.conf': edited, 'node2.conf': lb2 }));
      await runKp2pcmIn(folder, getBrowser(), (await open.readTexts('.command')).join().split(' ').slice(1));
      expect(files).toEqual(new Map(readOutputDirectory(folder)));
    });

    it('says beside its button which error disables it', async () => {
      const open = await openPair();
      await open.page.click('summary::-p-text(Options)');
      await open.page.select('label::-p-text(Fencing) select', 'watchdog');
      const reason = await open.page.waitForSelector('.download ::-p-text(KP560)');
      expect([await isDownloadDisabled(open), await reason?.isIntersectingViewport()]).toEqual([true, true]);
    });
  });

  describe('the result', () => {
    it('has no verdict during an error, and is gone if the only file is empty', async () => {
      const open = await getBrowser().open();
      await open.paste(lb1);
      await open.waitForText('Verdict:');
      await open.paste('global_defs {\n}\n');
      await expect
        .poll(() => open.readTexts('.migration-verdict'))
        .toEqual([expect.stringMatching(/^No verdict.*KP201/)]);
      expect((await open.readTexts('.outcome')).join('')).toBe('');
      expect(await open.page.$eval('.nodes', (nodes) => getComputedStyle(nodes).opacity)).toBe('0.5');
      await open.paste('');
      await expect.poll(() => open.readTexts('h2, .migration-verdict')).toEqual(['Configurations']);
    });

    it('breaks the lines in the tables of the report', async () => {
      const open = await openPair();
      expect(await open.page.$('.text td br')).not.toBeNull();
      expect((await open.readTexts('.text')).join()).not.toContain('<br>');
    });

    it('has preempt_delay for both systems, after a start and after FAULT', async () => {
      const open = await openPair((text) => text.replace(/state \w+/, 'state BACKUP\npreempt_delay 60'));
      const expectFailback = async (buttons: readonly string[], pacemaker: RegExp): Promise<void> => {
        for (const name of buttons) await open.click('button', name);
        await expect
          .poll(() => open.readTexts('[aria-live] dd'))
          .toEqual([
            expect.stringMatching(/^Keepalived moves .* lb1 within 6\d/),
            expect.stringMatching(pacemaker),
          ]);
      };
      await expectFailback(['Switch off lb1', 'Switch on lb1'], /to lb1 after the preempt_delay of 60 s/);
      await expectFailback(['Cut eth0 on lb1', 'Connect eth0 on lb1'], /to lb1 in about 6\d/);
    });

    it('keeps the focus in sight after a button has changed the page', async () => {
      const open = await openPair();
      await open.click('button', 'Switch off lb1');
      for (const [name, heading] of [
        ['Repair everything', 'The cluster'],
        ['Compare with another configuration', 'What changes'],
        ['End the comparison', 'What changes'],
      ] as const) {
        await (await open.find('button', name)).focus();
        await open.page.keyboard.press('Enter');
        const focused = await open.page.waitForSelector('section:focus-within');
        expect(await focused?.$eval('h2', ({ textContent }) => textContent)).toBe(heading);
        expect(await (await open.page.$(':focus'))?.isIntersectingViewport()).toBe(true);
      }
    });
  });
}

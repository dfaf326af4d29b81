import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import axe, { type AxeResults } from 'axe-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { requireTool } from '../require-tool.ts';
import { type OpenPage, type PageBrowser, startBrowser } from './browser.ts';
import { describeEditing } from './editing.ts';
import { readOutputDirectory, readSampleFile, runKp2pcmIn } from './sample.ts';

const ready = requireTool('chromium');

describe.skipIf(!ready)('the web page in Chromium', () => {
  let browser: PageBrowser;
  beforeAll(async () => {
    browser = await startBrowser();
    for (const name of ['lb1.conf', 'lb2.conf'])
      writeFileSync(join(browser.folder, name), readSampleFile(name));
  });
  afterAll(() => browser?.close());

  afterEach(() => browser.closePages());

  describeEditing(() => browser);

  const runKp2pcm = (...words: readonly string[]): Promise<string> =>
    runKp2pcmIn(browser.folder, browser, words);

  async function openExample(): Promise<OpenPage> {
    const open = await browser.open();
    await open.click('button', 'Show an example');
    await open.waitForText('192.0.2.10/24');
    return open;
  }

  function expectNoRequestsOrErrors({ requests, errors }: OpenPage): void {
    expect({ requests, errors }).toEqual({ requests: [], errors: [] });
  }

  it('tries the advised options with one button', async () => {
    const open = await openExample();
    await (await open.page.waitForSelector('summary::-p-text(--quorum-device)'))?.click();
    await open.click('button', 'Try these options');
    await open.waitForText('Verdict: the migration is worth it');
    expectNoRequestsOrErrors(open);
  });

  it('shows the verdict without scrolling, and breaks no "Pacemaker" in the timeline', async () => {
    const { page } = await openExample();
    for (const width of [1100, 1400, 1920]) {
      await page.setViewport({ width, height: 700 });
      const verdict = await page.$('::-p-text(Verdict:)');
      expect(await verdict?.isIntersectingViewport()).toBe(true);
      const lineCounts = await page.$$eval('.bar.pacemaker', (bars) =>
        bars.map((bar) => {
          const range = document.createRange();
          range.selectNodeContents(bar);
          return range.getClientRects().length;
        }),
      );
      expect(lineCounts).toEqual([1, 1]);
    }
  });

  it('loads chosen and dropped files, updates after an edit, and selects the word that a message points to', async () => {
    const open = await browser.open();
    await open.chooseFiles(join(browser.folder, 'lb1.conf'));
    await open.waitForText('The configuration of node2 is only assumed');
    await open.click('button', 'Switch off lb1');
    await open.waitForText('Pacemaker moves the VIPs to node2');
    await open.page.evaluate((text) => {
      const dropped = new DataTransfer();
      dropped.items.add(new File([text], 'lb2.conf'));
      const place = document.querySelector('.configurations');
      place?.dispatchEvent(new DragEvent('drop', { dataTransfer: dropped, bubbles: true, cancelable: true }));
    }, readSampleFile('lb2.conf'));
    await open.click('radio', 'lb1.conf');
    await open.waitForText('192.0.2.10/24');
    await open.type('Text of lb1.conf', readSampleFile('lb1.conf').replace('192.0.2.10', '192.0.2.77'));
    await open.waitForText('192.0.2.77/24');
    await open.type('Text of lb1.conf', readSampleFile('lb1.conf').replace('priority 150', 'priorty 150'));
    await open.click('button', 'lb1.conf:27');
    const getSelectedText = () => {
      const { value, selectionStart, selectionEnd } = document.activeElement as HTMLTextAreaElement;
      return value?.slice(selectionStart, selectionEnd);
    };
    await expect.poll(() => open.page.evaluate(getSelectedText)).toBe('priorty');
    expectNoRequestsOrErrors(open);
  });

  it('simulates the failure of a node, a check and a link, by mouse or keyboard', async () => {
    const open = await openExample();
    await open.click('button', 'Fail chk_haproxy on lb1');
    await open.waitForText(
      'Keepalived moves the VIPs to lb2 within 7.6 s: lb2 has 100, lb1 has 150 − 60 = 90.',
    );
    await open.waitForText(
      'Pacemaker moves the VIPs to lb2 in about 4.5 s: lb2 has 1100, lb1 has 1150 − 60 = 1090.',
    );
    await (await open.find('button', 'Switch off lb2')).focus();
    await open.page.keyboard.press('Enter');
    await open.waitForText('lb2 fails');
    await open.click('button', 'Cut eth0 on lb1');
    await open.waitForText('Pacemaker stops the VIPs');
    await open.click('button', 'Repair everything');
    await open.find('button', 'Cut eth0 on lb1');
    expectNoRequestsOrErrors(open);
  });

  it('shows the split brain when the nodes lose contact, and how a quorum device prevents it', async () => {
    const open = await openExample();
    await open.click('button', 'Separate the nodes');
    await open.waitForText('Pacemaker runs the VIPs on lb1 and lb2 at the same time (split brain)');
    const listBoxes = (selector: string) =>
      open.page.$$eval(selector, (boxes) => boxes.map((box) => box.querySelector('em')?.textContent ?? ''));
    expect(await listBoxes('.slot.here')).toEqual([]);
    expect(await listBoxes('.slot.split')).toEqual(['split brain', 'split brain']);
    await (await open.page.waitForSelector('summary::-p-text(Options)'))?.click();
    await open.type('Quorum device', 'qnetd');
    await open.waitForText('Pacemaker keeps the VIPs on lb1: lb1 has 1150, lb2 has no quorum.');
    await open.waitForText('Keepalived runs the VIPs on lb1 and lb2 at the same time (split brain)');
    expect(await listBoxes('.slot.split')).toEqual(['split brain, only with Keepalived']);
    await open.waitForText('--quorum-device=qnetd');
    await open.click('button', 'Restore contact');
    await open.click('button', 'Disconnect the quorum device');
    await open.click('button', 'Switch off lb2');
    await open.waitForText('Pacemaker stops the VIPs');
    expectNoRequestsOrErrors(open);
  });

  it('does not predict a failover for a VIP that follows the promoted database', async () => {
    const open = await browser.open();
    const folder = new URL('../../fixtures/companion/follows-database/', import.meta.url);
    const files = ['db1.conf', 'db2.conf', 'kp2pcm.yaml'].map((name) => new URL(name, folder).pathname);
    await open.chooseFiles(...files);
    await open.waitForText('VI_REDIS runs where redis-clone is promoted');
    await open.click('button', 'Switch off db1');
    await open.waitForText('db1 fails');
    const event = await open.page.$eval('.event', (element) => element.textContent);
    expect(event).not.toContain('Pacemaker moves');
    expectNoRequestsOrErrors(open);
  });

  it('keeps the rows of ten instances aligned, and the failure buttons in sight', async () => {
    // Remove the first instance from the second node. Its other instances must still line up with the first node's.
    const partner = buildExampleKeepalivedConf({ priority: 100, instances: 10 }).replace(
      /vrrp_instance VI_0 .*?\n\}\n/s,
      '',
    );
    writeFileSync(
      join(browser.folder, 'a.conf'),
      buildExampleKeepalivedConf({ priority: 150, instances: 10 }),
    );
    writeFileSync(join(browser.folder, 'b.conf'), partner);
    writeFileSync(join(browser.folder, 'ten.html'), await runKp2pcm('page', 'a.conf', 'b.conf'));
    const open = await browser.open(join(browser.folder, 'ten.html'));
    await open.page.setViewport({ width: 1280, height: 720 });
    await open.click('button', 'Fail chk_4 on a');
    await open.waitForText('chk_4 fails on a');
    const [first = [], second] = await open.page.$$eval('.node', (nodes) =>
      nodes.map((node) =>
        [...node.querySelectorAll('.slot')].map((slot) => slot.getBoundingClientRect().top),
      ),
    );
    expect([first.length, second]).toEqual([10, first.slice(1)]);
    const countVisibleButtons = (): Promise<number> =>
      open.page.$$eval('.switches button', (buttons) => {
        const boxes = buttons.map((button) => button.getBoundingClientRect());
        return boxes.filter(({ top, bottom }) => top >= 0 && bottom <= window.innerHeight).length;
      });
    await open.page.evaluate(() => window.scrollTo(0, 0));
    expect(await countVisibleButtons()).toBe(23);
    await open.page.$eval('.slot:nth-last-child(2)', (slot) => slot.scrollIntoView({ block: 'end' }));
    expect(await countVisibleButtons()).toBe(23);
    expectNoRequestsOrErrors(open);
  });

  it('downloads the same files that the displayed kp2pcm command writes', async () => {
    const open = await openExample();
    await open.page.select('select', '2.3.4');
    await open.waitForText('--keepalived=2.3.4');
    const files = await open.download();
    const command = await open.page.$eval('.command', (element) => element.textContent ?? '');
    await runKp2pcm(...command.split(' ').slice(1));
    expect(files).toEqual(readOutputDirectory(browser.folder));
    expectNoRequestsOrErrors(open);
  });

  it('compares two configurations like kp2pcm diff, without changing the original one', async () => {
    const open = await openExample();
    await open.click('button', 'Compare with another configuration');
    await open.waitForText('No difference.');
    const changed = readSampleFile('lb2.conf').replace('priority 100', 'priority 200');
    writeFileSync(join(browser.folder, 'new-lb2.conf'), changed);
    await open.click('radio', 'lb2.conf');
    await open.click('radio', 'lb2.conf', 'New');
    await open.type('Text of lb2.conf', changed, 'New');
    await open.waitForText('VI_WEB is now active on lb2');
    const lines = await open.page.$$eval('.differences p, details > .commands', (elements) =>
      elements.flatMap((element) => (element.textContent ?? '').split('\n')),
    );
    const diff = await runKp2pcm('diff', 'lb1=lb1.conf,lb2=lb2.conf', 'lb1=lb1.conf,lb2=new-lb2.conf');
    const removeEmptyLines = (all: readonly string[]) => all.filter((line) => line !== '');
    expect(removeEmptyLines(lines)).toEqual(removeEmptyLines(diff.split('\n')));
    const above = await open.find('textbox', 'Text of lb2.conf', 'Configurations');
    expect(await above.evaluate((field) => (field as HTMLTextAreaElement).value)).toBe(
      readSampleFile('lb2.conf'),
    );
    expectNoRequestsOrErrors(open);
  });

  it('shows HTML in a configuration as text', async () => {
    const open = await browser.open();
    const name = '<img/src=x/onerror=alert(1)>';
    await open.type('Text of keepalived.conf', readSampleFile('lb1.conf').replaceAll('VI_WEB', name));
    await open.waitForText(name);
    expect(await open.page.$('img')).toBeNull();
    expectNoRequestsOrErrors(open);
  });

  it('contains the configurations that were given to kp2pcm page, without their passwords', async () => {
    expect(await runKp2pcm('page')).toBe(browser.html);
    const html = await runKp2pcm('page', 'lb1.conf', 'lb2.conf');
    expect(html).toContain('192.0.2.10');
    const password = /auth_pass (\S+)/.exec(readSampleFile('lb1.conf'))?.[1] ?? '';
    expect(html.replace(/<script>[\s\S]*/, '')).not.toContain(password);
    const file = join(browser.folder, 'given.html');
    writeFileSync(file, html);
    const open = await browser.open(file);
    const plan = JSON.parse(await runKp2pcm('--emit', 'plan', 'lb1.conf', 'lb2.conf'));
    await open.waitForText(`The plan ID is ${plan.planId}`);
    expectNoRequestsOrErrors(open);
  });

  it('shows the commands for the pcs version that was given to kp2pcm page', async () => {
    const words = ['--pcs', '0.12', 'lb1.conf', 'lb2.conf'];
    const file = join(browser.folder, 'pcs.html');
    writeFileSync(file, await runKp2pcm('page', ...words));
    const open = await browser.open(file);
    await open.click('radio', 'pcs commands');
    const readDisplayedText = () => open.page.$eval('.text', (element) => element.textContent);
    await expect.poll(readDisplayedText).toBe(await runKp2pcm('--emit', 'pcs', ...words));
  });

  it('shows the cluster first on a phone screen, with the configuration editor collapsed', async () => {
    const open = await browser.open();
    await open.page.setViewport({ width: 390, height: 844 });
    await open.click('button', 'Show an example');
    await open.waitForText('192.0.2.10/24');
    const headings = await open.page.$$eval('h2', (titles) =>
      titles.slice(0, 3).map((title) => title.textContent),
    );
    expect(headings).toEqual(['The cluster', 'The migration', 'Configurations']);
    const isEditorVisible = () => open.page.$eval('textarea', (field) => field.checkVisibility());
    expect(await isEditorVisible()).toBe(false);
    await open.page.click('.configurations summary');
    await expect.poll(isEditorVisible).toBe(true);
  });

  it.each([
    ['light', 1280],
    ['dark', 390],
  ])(
    'has no accessibility violations according to axe, in the %s theme at %i pixels',
    async (scheme, width) => {
      const open = await openExample();
      await open.page.setViewport({ width, height: 800 });
      await open.page.emulateMediaFeatures([
        { name: 'prefers-color-scheme', value: scheme },
        { name: 'prefers-reduced-motion', value: 'reduce' },
      ]);
      await open.click('button', 'Fail chk_haproxy on lb1');
      await open.click('button', 'Compare with another configuration');
      await open.waitForText('No difference.');
      await open.page.$$eval('details', (folded) => {
        for (const element of folded) element.open = true;
      });
      const found = await open.page.evaluate(`${axe.source}; axe.run()`);
      const { violations } = found as AxeResults;
      expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
    },
  );
});

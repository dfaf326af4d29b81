import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { strFromU8, unzipSync } from 'fflate';
import puppeteer, { type Browser, type ElementHandle, type KeyInput, type Page } from 'puppeteer-core';
import { buildPage } from '../../build/build-page.mjs';

/** The kp2pcm web page, opened in Chromium. Tests operate the page through its visible text, as a user would. */
export class OpenPage {
  /** The URLs that the page has requested, apart from the page itself. */
  readonly requests: string[] = [];
  readonly errors: string[] = [];
  /** The questions that the page or the browser has asked. */
  readonly questions: string[] = [];
  /** The answer to the next questions. */
  agrees = false;
  readonly page: Page;
  private readonly folder: string;

  constructor(page: Page, folder: string) {
    this.page = page;
    this.folder = folder;
    page.on('dialog', (dialog) => {
      this.questions.push(dialog.message() || dialog.type());
      void (this.agrees ? dialog.accept() : dialog.dismiss());
    });
    page.on('request', (request) => {
      if (!request.isNavigationRequest()) this.requests.push(request.url());
    });
    page.on('pageerror', (error) => this.errors.push(String(error)));
    page.on('console', (message) => this.errors.push(message.text()));
  }

  /** Finds an element by its ARIA role and name. `section` narrows the search if the name occurs more than once. */
  async find(role: string, name: string, section?: string): Promise<ElementHandle> {
    const place = section === undefined ? this.page : await this.find('region', section);
    const found = await place.waitForSelector(`aria/${name}[role="${role}"]`);
    if (!found) throw new Error(`no ${role} ${name}`);
    return found;
  }

  async click(role: string, name: string, section?: string): Promise<void> {
    await (await this.find(role, name, section)).click();
  }

  /** Waits until the page contains the text. */
  async waitForText(text: string): Promise<void> {
    await this.page.waitForFunction((wanted) => (document.body.textContent ?? '').includes(wanted), {}, text);
  }

  /** Replaces the text of a field. */
  async type(name: string, text: string, section?: string): Promise<void> {
    const field = await this.find('textbox', name, section);
    await field.evaluate((element, value) => {
      const area = element as HTMLTextAreaElement;
      area.value = value;
      area.dispatchEvent(new InputEvent('input', { bubbles: true }));
    }, text);
  }

  /** Replaces the text of the first editor as a paste does, so that the browser's own undo history gets the edit. */
  async paste(text: string): Promise<void> {
    await this.page.$eval('textarea', (field) => {
      field.focus();
      field.select();
    });
    await (text === '' ? this.page.keyboard.press('Delete') : this.page.keyboard.sendCharacter(text));
  }

  async pressWithControl(key: KeyInput): Promise<void> {
    await this.page.keyboard.down('Control');
    await this.page.keyboard.press(key);
    await this.page.keyboard.up('Control');
  }

  readEditor(): Promise<string> {
    return this.page.$eval('textarea', ({ value }) => value);
  }

  /** Returns the texts of all elements that match a selector. */
  readTexts(selector: string): Promise<string[]> {
    return this.page.$$eval(selector, (elements) => elements.map(({ textContent }) => textContent ?? ''));
  }

  async chooseFiles(...paths: readonly string[]): Promise<void> {
    const input = (await this.page.$('input[type=file]')) as ElementHandle<HTMLInputElement>;
    await input.uploadFile(...paths);
  }

  /** Downloads the archive, and returns the text of each file in it. */
  async download(): Promise<Map<string, string>> {
    const downloadPath = mkdtempSync(join(this.folder, 'download-'));
    const session = await this.page.createCDPSession();
    await session.send('Browser.setDownloadBehavior', { behavior: 'allow', downloadPath });
    await this.click('button', 'Download all files');
    const archive = join(downloadPath, 'migration.zip');
    const deadline = Date.now() + 30_000;
    while (!existsSync(archive) && Date.now() < deadline) await setTimeout(20);
    const files = Object.entries(unzipSync(readFileSync(archive)));
    return new Map(files.map(([name, bytes]) => [name, strFromU8(bytes)]));
  }
}

export interface PageBrowser {
  /** The HTML of the built page. */
  readonly html: string;
  readonly folder: string;
  open(file?: string): Promise<OpenPage>;
  /** Closes the pages that `open` has returned. */
  closePages(): Promise<void>;
  close(): Promise<void>;
}

/** Builds the kp2pcm web page and starts Chromium. Name resolution is disabled, because the page must work offline. */
export async function startBrowser(): Promise<PageBrowser> {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-page-'));
  await buildPage(folder);
  const browser: Browser = await puppeteer.launch({
    executablePath: execFileSync('/bin/sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
    // Disable the sandbox when running as root, because Chromium refuses to start otherwise.
    args: [...(process.getuid?.() === 0 ? ['--no-sandbox'] : []), '--host-resolver-rules=MAP * ~NOTFOUND'],
  });
  const pages: Page[] = [];
  return {
    folder,
    html: readFileSync(join(folder, 'kp2pcm.html'), 'utf8'),
    async open(file = join(folder, 'kp2pcm.html')) {
      const page = await browser.newPage();
      pages.push(page);
      const opened = new OpenPage(page, folder);
      await page.goto(`file://${file}`);
      return opened;
    },
    async closePages() {
      await Promise.all(pages.splice(0).map((page) => page.close()));
    },
    async close() {
      await browser.close();
      rmSync(folder, { recursive: true });
    },
  };
}

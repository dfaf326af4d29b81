import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import puppeteer, { type Browser, type ElementHandle, type Page } from 'puppeteer-core';
import { buildPage } from '../../build/build-page.mjs';

/** The kp2pcm web page, opened in Chromium. Tests operate the page through its visible text, as a user would. */
export class OpenPage {
  /** The URLs that the page has requested, apart from the page itself. */
  readonly requests: string[] = [];
  readonly errors: string[] = [];
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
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
}

export interface PageBrowser {
  /** The HTML of the built page. */
  readonly html: string;
  readonly folder: string;
  open(file?: string): Promise<OpenPage>;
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
  return {
    folder,
    html: readFileSync(join(folder, 'kp2pcm.html'), 'utf8'),
    async open(file = join(folder, 'kp2pcm.html')) {
      const page = await browser.newPage();
      const opened = new OpenPage(page);
      await page.goto(`file://${file}`);
      return opened;
    },
    async close() {
      await browser.close();
      rmSync(folder, { recursive: true });
    },
  };
}

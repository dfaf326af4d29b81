// Writes the screenshot of the page for the README.
// Run it with: node --import ./build/register.mjs test/page/screenshot.ts
import { startBrowser } from './browser.ts';

const browser = await startBrowser();
const open = await browser.open();
await open.page.setViewport({ width: 1440, height: 830 });
await open.click('button', 'Show an example');
await open.click('button', 'Fail chk_haproxy on lb1');
await open.waitForText('chk_haproxy fails');
await open.page.click('.margin > :nth-child(27)');
await open.waitForText('Line 27');
// Remove the focus and wait for animations to finish, so that neither shows in the screenshot.
await open.page.evaluate(() => (document.activeElement as HTMLElement).blur());
await open.page.mouse.move(0, 0);
await new Promise((resolve) => setTimeout(resolve, 500));
await open.page.screenshot({ path: 'docs/page.png' });
await browser.close();

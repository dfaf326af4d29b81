/**
 * Measures the time from a keystroke until the page shows the changed VIP, for the sample pair and for 200 VIPs. This
 * script is part of `npm run tool -- bench`.
 */
import { readFileSync } from 'node:fs';
import { startBrowser } from './browser.ts';

const sample = readFileSync('fixtures/start/haproxy-pair/lb1.conf', 'utf8');
const extraVips = Array.from({ length: 198 }, (_, index) => `        10.1.0.${index + 1}/16 dev eth1\n`).join(
  '',
);
const runs = 11;

const browser = await startBrowser();
for (const [name, text] of [
  ['sample', sample],
  ['200 addresses', sample.replace(/ +10\.20\.0\.10\/16.*\n/, (line) => line + extraVips)],
] as const) {
  const { page } = await browser.open();
  const times: number[] = [];
  for (let run = 0; run < runs; run++) {
    const address = `192.0.2.${100 + run}`;
    times.push(
      await page.evaluate(
        (typed, wanted) =>
          new Promise<number>((resolve) => {
            const began = performance.now();
            const observer = new MutationObserver(() => {
              if (!document.querySelector('.nodes')?.textContent?.includes(wanted)) return;
              observer.disconnect();
              requestAnimationFrame(() => resolve(performance.now() - began));
            });
            observer.observe(document.body, { subtree: true, childList: true, characterData: true });
            const field = document.querySelector('textarea') as HTMLTextAreaElement;
            field.value = typed;
            field.dispatchEvent(new InputEvent('input', { bubbles: true }));
          }),
        text.replace('192.0.2.10/', `${address}/`),
        address,
      ),
    );
  }
  times.sort((a, b) => a - b);
  process.stdout.write(
    `${name}: median ${Math.round(times[5] ?? 0)} ms, longest ${Math.round(times.at(-1) ?? 0)} ms\n`,
  );
}
await browser.close();

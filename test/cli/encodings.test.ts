import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { path, kp2pcm } = useTemporaryDirectory();

const texts = {
  'lb1.conf': `include checks.conf\n${buildSampleKeepalivedConf(150)}`,
  'lb2.conf': buildSampleKeepalivedConf(100),
  'checks.conf': 'vrrp_script été {\nscript "/usr/bin/test -e /tmp/été"\n}\n',
  'kp2pcm.yaml': 'cluster:\n  name: shop\n',
};

test('configurations, included files and kp2pcm.yaml give the same plan in UTF-16 as in UTF-8', async () => {
  const plans = [];
  for (const encoding of ['utf8', 'utf16le'] as const) {
    for (const [name, text] of Object.entries(texts)) {
      const saved = encoding === 'utf8' ? text : `\ufeff${text.replaceAll('\n', '\r\n')}`;
      writeFileSync(path(name), saved, encoding);
    }
    plans.push(await kp2pcm(['--emit', 'plan', 'lb1.conf', 'lb2.conf']));
  }
  expect(plans[0]?.stdout).toContain('"name": "shop"');
  expect(plans[1]).toEqual(plans[0]);
});

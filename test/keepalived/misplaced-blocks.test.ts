import { expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const workplace = useTemporaryDirectory();

it.each([
  ['global_defs {\nvrrp_script a {\nscript /bin/true\n}\n}', 'move the block: it belongs at the top level'],
  ['global_defs {\nvrrp_stript\n}', "did you mean 'vrrp_strict'?"],
])('the help for %j is: %s', async (text, help) => {
  workplace.write({ 'lb1.conf': `${text}\n${buildSampleKeepalivedConf(100)}` });
  expect((await workplace.kp2pcm(['check', 'lb1.conf'])).stderr).toContain(`help: ${help}`);
});

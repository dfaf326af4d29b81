import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { usualConfiguration } from '../../src/collect/collect-node.ts';
import { maskCollectedNodes } from '../../src/collect/masked-copies.ts';
import { describeTranslation } from '../../src/pipeline/comparable-result.ts';
import part from '../../templates/scripts/keepalived/config-test.sh?raw';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';
import { checkOutNodes, collectFiles } from './node-in-memory.ts';

const workplace = useTemporaryDirectory();

function testConfiguration(): string {
  const code = `${part}
    keepalived() { :; }; node_find_config_file() { echo lb1${usualConfiguration}; }
    node_test_keepalived_config keepalived.service`;
  return execFileSync('bash', ['-euo', 'pipefail', '-c', code], { cwd: workplace.path(), encoding: 'utf8' });
}

it('reports a masked keepalived.conf on a node before a rollback, until the password is put back', async () => {
  const exact = await collectFiles('lb1', buildSampleKeepalivedConf(100));
  const masked = [...maskCollectedNodes(new Map([['lb1', exact]]), describeTranslation).values()].flatMap(
    ({ value }) => value ?? [],
  );
  checkOutNodes(workplace, masked);
  expect(testConfiguration()).toContain(`a secret is missing in lb1${usualConfiguration}`);
  checkOutNodes(workplace, [exact]);
  expect(testConfiguration()).toBe('');
});

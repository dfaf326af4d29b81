import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { createMemoryTree } from '../../memory-tree.ts';
import { readAdvisedCheck } from '../../obstacles/advised-check.ts';
import { copyOutputToNode, requireExitStatus, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const vip = '192.0.2.50';
const configuration = '/etc/keepalived/keepalived.conf';
const check = '/etc/keepalived/cache.sh';
const job = '/etc/cron.d/guard';
const dropIn = '/etc/systemd/system/keepalived.service.d/again.conf';

const buildSetup = ({ before = '', lines = [''] } = {}): Setup => ({
  lines: [before, ...buildConfigBlock('vrrp_script cache', `script ${check}`, 'interval 2', 'timeout 10')],
  instances: [
    {
      name: 'WEB',
      routerId: 51,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [...buildConfigBlock('track_script', 'cache'), ...lines],
    },
  ],
});

describe.skipIf(!canRunClusterTests())('with a cron job that stops Keepalived, and Restart=always,', () => {
  let cluster: LiveCluster;
  let refusal = '';

  /** Installs the configuration and the check on both nodes, and their translation on lb1. */
  async function install(setup: Setup, onFailure: string): Promise<void> {
    const script = `#!/bin/sh\nsystemctl is-active cache || ${onFailure}\n`;
    const files: Record<string, string> = {};
    for (const node of cluster.nodes) {
      await cluster.writeFile(node, check, script, '755');
      files[node + check] = script;
      files[node + configuration] = renderKeepalivedConf(setup, node);
    }
    await cluster.runOnAll('systemctl stop keepalived');
    await startKeepalived(cluster, setup);
    const nodes = cluster.nodes.map((name) => ({
      name,
      named: true,
      path: name + configuration,
      absoluteIncludes: 'own-tree' as const,
    }));
    const { plan } = translate({ nodes, files: createMemoryTree(files), options: {} });
    await copyOutputToNode(cluster, 'lb1', plan ? renderMigrationScripts(plan) : []);
  }

  async function expectFailoversAndReturns(): Promise<void> {
    for (const unit of ['web', 'cache']) {
      await cluster.run('lb1', `systemctl stop ${unit}`);
      await waitForVipsOnNodes(cluster, new Map([[vip, 'lb2']]));
      await cluster.run('lb1', `systemctl start ${unit}`);
      await waitForVipsOnNodes(cluster, new Map([[vip, 'lb1']]));
    }
  }

  const runPreflight = (options = '') =>
    runScript(cluster, 'lb1', 'migrate.sh', `--step preflight ${options}`);
  const addJob = () =>
    cluster.writeFile(
      'lb2',
      job,
      '* * * * * root TOKEN=Sesame systemctl is-active web || systemctl stop keepalived\n',
    );

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`controls-${process.pid}`, ['lb1', 'lb2']);
    await cluster.runOnAll(`printf '[Service]\\nExecStart=sleep infinity\\n' | tee /etc/systemd/system/web.service >/etc/systemd/system/cache.service
      mkdir -p $(dirname ${dropIn}) && printf '[Service]\\nRestart=always\\nRestartSec=5\\n' >${dropIn}
      systemctl daemon-reload && systemctl start web cache`);
    await addJob();
    await install(buildSetup(), 'pkill -x keepalived');
  });
  afterAll(() => cluster?.destroy());

  it('preflight stops at each of them, unless their codes are accepted', async () => {
    refusal = requireExitStatus(1, await runPreflight());
    expect(refusal).toMatch(new RegExp(`(?<!Warning: )lb2: ${job}:1 stops`));
    expect(refusal).toMatch(new RegExp(`(?<!Warning: )lb1: ${dropIn}:2 restarts`));
    expect(refusal).not.toContain('Sesame');
    requireExitStatus(0, await runPreflight('--accept-risk KP730 --accept-risk KP731'));
  });

  it('the printed remedies move the VIP and bring it back under Keepalived', async () => {
    await cluster.run('lb2', `rm ${job}`);
    await install(
      buildSetup(readAdvisedCheck(refusal, 'web')),
      /fail with (.*) in place/.exec(refusal)?.[1] ?? '',
    );
    await expectFailoversAndReturns();
  });

  it('they do the same after a migration, which has no such message', async () => {
    expect(await runScriptOrThrow(cluster, 'lb1', 'migrate.sh')).not.toMatch(/(?:starts|stops) Keepalived/);
    await expectFailoversAndReturns();
  });

  it('a later run only warns, and finds nothing of the cluster itself', async () => {
    await addJob();
    const output = requireExitStatus(0, await runPreflight());
    expect(output.match(/\S+:\d+(?= (?:stops|(?:re)?starts) )/g)).toEqual([`${job}:1`]);
  });
});

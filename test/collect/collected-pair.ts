import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { factsFormat, type NodeFacts, type RunningServer } from '../../src/keepalived/node-facts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TestDirectory } from '../cli/cli-run.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

export const pair = ['db1/', 'db2/'];
export const fencingYaml = 'fencing: { devices: { host: { kind: xvm, nodes: [db1, db2] } } }\n';

/** Writes the directories of db1 and db2. The instances V1, V2 and so on each run one of the scripts as notify_master. */
export function writePair(
  workplace: TestDirectory,
  scripts: readonly string[],
  getFacts?: (node: number) => Partial<NodeFacts>,
): void {
  for (const node of [1, 2]) {
    const instances = scripts.map((script, index) => {
      const id = index + 1;
      workplace.write({ [`db${node}/opt/up${id}`]: `#!/bin/sh\n${script}\n` });
      const lines = [`notify_master /opt/up${id}`];
      return renderVrrpInstance({
        id,
        name: `V${id}`,
        interface: `eth${index}`,
        priority: 100 - node,
        addresses: [`10.0.${index}.50/24`],
        lines,
      });
    });
    workplace.write({ [`db${node}/etc/keepalived/keepalived.conf`]: instances.join('\n') });
    const keepalived = { configuration: '/etc/keepalived/keepalived.conf' };
    const facts: NodeFacts = {
      format: factsFormat,
      name: `db${node}`,
      keepalived,
      addresses: [],
      servers: [],
      programs: [],
      missing: [],
    };
    if (getFacts)
      workplace.write({ [`db${node}/kp2pcm-facts.json`]: JSON.stringify({ ...facts, ...getFacts(node) }) });
  }
}

export function buildRedis(port: string, bin = '/opt/redis-server'): RunningServer {
  return {
    product: 'Redis',
    agent: 'ocf:heartbeat:redis',
    parameters: { bin, config: `/opt/${port}.conf`, port },
  };
}

/** Returns a kp2pcm.yaml in which V1 follows a Redis server, and no longer runs its script. */
export function buildRedisYaml(parameters: string): string {
  return `${fencingYaml}replicated: { r: { agent: "ocf:heartbeat:redis", parameters: { ${parameters} } } }
instances: { V1: { follows: r, replaced-scripts: [notify_master] } }\n`;
}

/** Translates the pair. `messages` has the code and the summary of each message, one on each line. */
export async function translatePair(
  workplace: TestDirectory,
  yaml = '',
  ...options: readonly string[]
): Promise<{ readonly plan: Plan | undefined; readonly messages: string }> {
  workplace.write({ 'kp2pcm.yaml': yaml });
  const { stdout, stderr } = await workplace.kp2pcm([
    '--emit=plan',
    '--diagnostics=json',
    ...options,
    ...pair,
  ]);
  const diagnostics: readonly Diagnostic[] = JSON.parse(stderr).diagnostics;
  return {
    plan: stdout === '' ? undefined : JSON.parse(stdout),
    messages: diagnostics.map(({ code, summary }) => `${code} ${summary}`).join('\n'),
  };
}

/** Returns the draft of `kp2pcm init` from the key `replicated` on, with its suggestions enabled. */
export async function draftReplication(workplace: TestDirectory): Promise<string> {
  const { stdout } = await workplace.kp2pcm(['init', ...pair]);
  return stdout.slice(stdout.indexOf('# replicated:')).replace(/^# /gm, '');
}

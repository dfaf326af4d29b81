import { expect, it } from 'vitest';
import { visitNeededFiles } from '../../src/collect/needed-files.ts';
import { factsFormat, type NodeFacts } from '../../src/keepalived/node-facts.ts';

const configuration = '/etc/keepalived/keepalived.conf';
const facts: NodeFacts = {
  ...{ format: factsFormat, name: 'lb1', keepalived: { configuration } },
  ...{ addresses: [], servers: [], programs: [], missing: [] },
};

it.each([
  'global_defs {\nstartup_script /opt/wanted\n}',
  'global_defs {\nshutdown_script "/opt/wanted now"\n}',
  'global_defs {\nlvs_notify_fifo /run/fifo\nlvs_notify_fifo_script /opt/wanted\n}',
  'vrrp_script untracked {\nscript /opt/wanted\n}',
])('collect asks for the script of %j', (text) => {
  const requested: string[] = [];
  visitNeededFiles(facts, ({ path }) => {
    requested.push(path);
    return path === configuration ? new TextEncoder().encode(`${text}\n`) : 'missing';
  });
  expect(requested).toContain('/opt/wanted');
});

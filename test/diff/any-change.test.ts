import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const before = [
  'global_defs {\nnotification_email {\nops@example.org\n}\nsmtp_server 192.0.2.25\n}',
  'vrrp_script web {\nscript "/opt/ask"\nweight -20\n}',
  'track_file drain {\nfile /run/drain\n}\n',
].join('\n');
const lines = ['state BACKUP', 'nopreempt', 'smtp_alert', 'track_script {\nweb\n}', 'track_file {\ndrain\n}'];
const createIpmiFenceDevice = (node: string) => ({
  kind: 'ipmi',
  nodes: node,
  parameters: { ip: `${node}-bmc` },
});
const companion = parseCompanion(
  stringify({
    nodes: { lb1: { addresses: ['192.0.2.11'] }, lb2: { addresses: ['192.0.2.12'] } },
    fencing: { devices: { ipmi1: createIpmiFenceDevice('lb1'), ipmi2: createIpmiFenceDevice('lb2') } },
  }),
);
const nodes = {
  lb1: renderVrrpInstance({ before, lines, interface: 'eth0', priority: 110 }),
  lb2: renderVrrpInstance({ before, lines, interface: 'ens3', priority: 100 }),
};

/** The fields of a plan that describe what is deployed to the cluster and its nodes. */
const deployedParts = [
  ...['nodes', 'cluster', 'properties', 'resources', 'constraints', 'colocations', 'orders'],
  ...['fencingLevels', 'alerts', 'files', 'manualSteps'],
] as const;

/**
 * Matches the paths of plan fields whose changes need not be reported: explanations, source locations, downtime
 * estimates, generated ids and `kind` tags.
 */
const ignoredFieldPaths =
  /\/(?:origins?|why|from|file|downtime|kind)(?:\/|$)|^\/(?:constraints|colocations|orders|alerts\/\d+\/recipients)\/\d+\/id$/;

/** Yields one copy of a JSON value for each of its leaves, with only that leaf changed. Also yields the leaf's path. */
function* changeEachLeaf(value: unknown, path: string): Generator<readonly [string, unknown]> {
  if (typeof value === 'string') yield [path, `${value}x`];
  else if (typeof value === 'number') yield [path, value + 1];
  else if (typeof value === 'boolean') yield [path, !value];
  else
    for (const [key, child] of Object.entries(value ?? {}))
      for (const [leaf, changed] of changeEachLeaf(child, `${path}/${key}`))
        yield [leaf, Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: changed })];
}

it.each(['standard', 'fast'] as const)(
  'comparePlans notices a change of any deployed value in a plan of the %s profile',
  (agents) => {
    const { plan } = planNodes(nodes, { agents, companion });
    const changes = deployedParts
      .flatMap((part) =>
        [...changeEachLeaf(plan[part as keyof Plan], `/${part}`)].map(([path, value]) => ({
          path,
          part,
          value,
        })),
      )
      .filter(({ path }) => path.includes('/attributes/') || !ignoredFieldPaths.test(path));
    const paths = changes.map(({ path }) => path).join('\n');
    for (const covered of ['/operations/', '/resource-stickiness', '/attributesOnNodes/', '/recipients/'])
      expect(paths).toContain(covered);
    const missed = changes.filter(
      ({ part, value }) => comparePlans(plan, { ...plan, [part]: value }).length === 0,
    );
    expect(missed.map(({ path }) => path)).toEqual([]);
  },
);

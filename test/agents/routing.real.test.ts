import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Route, RoutingRule } from '../../src/keepalived/routing/routing-configuration.ts';
import {
  convertPolicyRuleToParameters,
  convertRouteToAgentParameters,
} from '../../src/mapping/network/virtual-routing.ts';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { getAgentPath } from './agent-sandbox.ts';
import {
  hostRoutes,
  leftoverKeepalivedRoute,
  refusedRoutes,
  routeEntries,
  ruleEntries,
} from './routing-entries.ts';
import { RoutingHost } from './routing-host.ts';

const success = 0;
const failed = 1;
const notConfigured = 6;
const notRunning = 7;
const canUseNetworkNamespaces = requireTool('ip') && requireRoot('routes are added in a network namespace');

let host: RoutingHost;
beforeAll(async () => {
  if (canUseNetworkNamespaces) host = await RoutingHost.open();
});
afterAll(() => host?.close());

const buildKeepalivedConf = (routes: readonly string[], rules: readonly string[]) =>
  renderVrrpInstance({
    ...{ priority: 255, addresses: ['192.0.2.10/24'] },
    lines: ['state MASTER', 'virtual_routes {', ...routes, '}', 'virtual_rules {', ...rules, '}'],
  });

function parseRoutesAndRules(routes: readonly string[], rules: readonly string[]) {
  const [instance] = parseKeepalivedConf(buildKeepalivedConf(routes, rules)).value.instances;
  if (instance?.virtualRoutes.length !== routes.length || instance.virtualRules.length !== rules.length)
    throw new Error('an entry is not read');
  return instance;
}

/** A Pacemaker resource for one entry of virtual_routes or virtual_rules, with its agent and parameters. */
interface Resource {
  readonly agent: 'ip-route' | 'rule';
  readonly id: string;
  readonly entry: string;
  readonly parameters: Readonly<Record<string, string>>;
}

const toRouteResource = (route: Route, index: number): Resource => ({
  agent: 'ip-route',
  id: `route-${index}`,
  entry: route.from.directive.words.map(({ value }) => value).join(' '),
  parameters: convertRouteToAgentParameters(route),
});

const toPolicyRuleResource = (rule: RoutingRule, index: number): Resource => ({
  agent: 'rule',
  id: `rule-${index}`,
  entry: rule.from.directive.words.map(({ value }) => value).join(' '),
  parameters: convertPolicyRuleToParameters(rule),
});

/**
 * Runs one agent action for each resource. Returns the exit statuses, keyed by the resource's line in keepalived.conf.
 */
function runActionOnResources(action: string, resources: readonly Resource[]): Record<string, number | null> {
  return Object.fromEntries(
    resources.map(({ agent, id, entry, parameters }) => [
      entry,
      host.runAgent(agent, action, id, parameters).status,
    ]),
  );
}

const mapResourcesToStatus = (resources: readonly Resource[], status: number) =>
  Object.fromEntries(resources.map(({ entry }) => [entry, status]));

const oneRoute = {
  destination: '198.51.100.0/24',
  options: 'via 192.0.2.254 dev eth0 proto 18 scope global',
};
const oneRule = { rule: 'from 192.0.2.7 priority 50 table 100' };

describe.skipIf(!canUseNetworkNamespaces)('the routing agents:', () => {
  it.each([
    ['ip-route', oneRoute, 'route del 198.51.100.0/24', 'route add 198.51.100.0/24 via 192.0.2.9'],
    [
      'rule',
      oneRule,
      'rule del from 192.0.2.7 priority 50',
      'rule add from 192.0.2.7 iif eth0 priority 50 table 9',
    ],
  ] as const)(
    '%s notices that its entry has been deleted, and adds it again',
    (agent, parameters, deletion, other) => {
      const getActionStatus = (action: string) => host.runAgent(agent, action, 'deleted', parameters).status;
      expect(getActionStatus('start')).toBe(success);
      host.runIpCommands([deletion, other]);
      expect(getActionStatus('monitor')).toBe(notRunning);
      const runRecurringMonitor = () =>
        host.runAgent(agent, 'monitor', 'deleted', { ...parameters, CRM_meta_interval: '10000' });
      expect(runRecurringMonitor()).toMatchObject({
        status: success,
        log: expect.stringContaining('was added again'),
      });
      expect(getActionStatus('monitor')).toBe(success);
      expect(getActionStatus('stop')).toBe(success);
      expect(runRecurringMonitor().status).toBe(notRunning);
      // Check that the agent did not remove the other program's route or rule. This deletion fails if it did.
      host.runIpCommands([other.replace(' add ', ' del ')]);
    },
  );

  it.each([
    ['ip-route', oneRoute],
    ['rule', oneRule],
  ] as const)(
    '%s adopts the entry that Keepalived has left, without deleting it first',
    (agent, parameters) => {
      const before = host.listRoutesAndRules();
      host.runAgent(agent, 'start', 'left', parameters);
      rmSync(join(host.folder, `state/${agent}-left.state`));
      const real = host.run(['sh', '-c', 'command -v ip']).output.trim();
      const bin = mkdtempSync(join(host.folder, 'bin-'));
      writeFileSync(join(bin, 'ip'), `#!/bin/sh\n[ "$3" != del ] && exec ${real} "$@"\n`, { mode: 0o755 });
      const path = { PATH: `${bin}:${process.env['PATH']}` };
      expect(host.runAgent(agent, 'start', 'left', parameters, path).status).toBe(success);
      expect(host.runAgent(agent, 'monitor', 'left', parameters).status).toBe(success);
      expect(host.runAgent(agent, 'stop', 'left', parameters).status).toBe(success);
      expect(host.listRoutesAndRules()).toEqual(before);
    },
  );

  it('ip-route does not adopt or delete a static IPv6 route to the same destination', () => {
    const alike = { destination: '2001:db8:77::/48', family: 'ipv6', options: 'dev eth0 proto 18' };
    host.runIpCommands(['route add 2001:db8:77::/48 dev eth0 proto static']);
    expect(host.runAgent('ip-route', 'start', 'alike', alike).status).toBe(failed);
    expect(host.runAgent('ip-route', 'stop', 'alike', alike).status).toBe(success);
    host.runIpCommands(['route del 2001:db8:77::/48 dev eth0 proto static']);
  });

  it('ip-route does not fail a live migration if the kernel refuses the route', () => {
    const refused = { ...oneRoute, options: 'dev missing0' };
    expect(host.runAgent('ip-route', 'start', 'refused', refused).status).toBe(failed);
    expect(host.runAgent('ip-route', 'migrate_from', 'refused', refused).status).toBe(success);
    expect(host.runAgent('ip-route', 'stop', 'refused', refused).status).toBe(success);
  });

  it.each([
    ['ip-route', { ...oneRoute, destination: '' }],
    ['ip-route', { ...oneRoute, family: 'inet' }],
    ['ip-route', { ...oneRoute, placement: 'replace' }],
    ['ip-route', { ...oneRoute, options: "via 'x" }],
    ['rule', { ...oneRule, family: '4' }],
    ['rule', { rule: '' }],
    ['rule', { rule: "from 'x" }],
  ] as const)('%s rejects the invalid parameters %j, and can still be stopped', (agent, parameters) => {
    const { status, log } = host.runAgent(agent, 'validate-all', 'invalid', parameters);
    expect(status).toBe(notConfigured);
    expect(log).not.toBe('');
    expect(host.runAgent(agent, 'stop', 'invalid', parameters).status).toBe(success);
  });

  it('both pass hostile values to ip unchanged', () => {
    writeFileSync(join(host.folder, 'ip'), `#!/bin/sh\nprintf '%s\\0' "$@" >>${host.folder}/words\n`, {
      mode: 0o755,
    });
    const words = [...hostileTexts, ''];
    const options = joinAsShellWords(words);
    const path = { PATH: `${host.folder}:${process.env['PATH']}` };
    const start = (agent: 'ip-route' | 'rule', parameters: Record<string, string>) => {
      host.runAgent(agent, 'start', 'hostile', parameters, path);
      const seen = readFileSync(join(host.folder, 'words'), 'utf8').split('\0');
      rmSync(join(host.folder, 'words'));
      return seen;
    };
    for (const text of hostileTexts.filter((text) => text !== '')) {
      const seen = start('ip-route', { destination: '192.0.2.0/24', table: text, type: text, options });
      expect(seen.join('\0')).toContain(
        ['-4', 'route', 'prepend', text, '192.0.2.0/24', 'table', text, ...words, ''].join('\0'),
      );
    }
    expect(start('rule', { rule: options }).join('\0')).toContain(
      ['-4', 'rule', 'add', ...words, ''].join('\0'),
    );
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  });

  it.each(['ocf-tester'].filter((tool) => requireTool(tool)).flatMap(() => ['ip-route', 'rule'] as const))(
    '%s passes ocf-tester',
    (agent) => {
      const parameters = Object.entries(agent === 'ip-route' ? oneRoute : oneRule);
      const options = parameters.flatMap(([key, value]) => ['-o', `${key}=${value}`]);
      const { output } = host.run(['ocf-tester', '-n', 'kp2pcm_test', ...options, getAgentPath(agent)]);
      expect(output).toMatch(/passed all tests/);
    },
  );
});

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
  'the agents ocf:kp2pcm:ip-route and ocf:kp2pcm:rule',
  () => {
    it('add the same routes and rules as Keepalived for every option, and remove them at their stop', async () => {
      const { virtualRoutes, virtualRules } = parseRoutesAndRules(
        [...routeEntries, ...refusedRoutes],
        ruleEntries,
      );
      const resources = [...virtualRoutes.map(toRouteResource), ...virtualRules.map(toPolicyRuleResource)];
      const [refused, acceptedResources] = [
        resources.slice(routeEntries.length, virtualRoutes.length),
        resources.filter((_, index) => index < routeEntries.length || index >= virtualRoutes.length),
      ];
      host.runIpCommands(hostRoutes);
      const before = host.listRoutesAndRules();

      host.runIpCommands([leftoverKeepalivedRoute]);
      await host.startKeepalived(buildKeepalivedConf([...routeEntries, ...refusedRoutes], ruleEntries));
      const withDaemon = host.listRoutesAndRules();
      await host.stopKeepalived();
      expect(host.listRoutesAndRules()).toEqual(before);
      expect(withDaemon.length - before.length).toBeGreaterThan(80);

      host.runIpCommands(['address add 192.0.2.10/24 dev eth0', leftoverKeepalivedRoute]);
      const sampledResources = acceptedResources.filter((_, index) => index % 12 === 0);
      expect(runActionOnResources('monitor', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, notRunning),
      );
      expect(runActionOnResources('start', acceptedResources)).toEqual(
        mapResourcesToStatus(acceptedResources, success),
      );
      expect(runActionOnResources('start', refused)).toEqual(mapResourcesToStatus(refused, failed));
      expect(host.listRoutesAndRules()).toEqual(withDaemon);
      expect(runActionOnResources('monitor', resources)).toEqual(mapResourcesToStatus(resources, success));
      expect(runActionOnResources('start', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, success),
      );
      expect(host.listRoutesAndRules()).toEqual(withDaemon);

      expect(runActionOnResources('stop', resources.toReversed())).toEqual(
        mapResourcesToStatus(resources, success),
      );
      expect(host.listRoutesAndRules()).toEqual(before);
      expect(runActionOnResources('monitor', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, notRunning),
      );
      expect(runActionOnResources('stop', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, success),
      );
    });
  },
);

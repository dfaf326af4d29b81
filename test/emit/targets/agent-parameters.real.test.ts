import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { Plan, Primitive } from '../../../src/plan/plan.ts';
import { unwrapAgent } from '../../../src/plan/wrapped-agents.ts';
import type { AgentName } from '../../../templates/agents/index.ts';
import { getAgentPath } from '../../agents/agent-sandbox.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { fixtureSubjects, getCachedTranslation } from '../../laws/subjects.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { findElementsByName, parseXml, type XmlElement } from '../../xml.ts';

/**
 * The content of a kp2pcm.yaml that uses each kind of fence device, and the filesystem, nfs and nginx services with all
 * their keys.
 */
const settingsWithAllKinds = {
  fencing: {
    devices: Object.fromEntries(
      Object.entries({
        ipmi: { ip: 'a' },
        xvm: { ipport: '1229' },
        virsh: { ip: 'a', username: 'b' },
        vmware: { ip: 'a', username: 'b' },
        aws: { region: 'a' },
        azure: { resourceGroup: 'a', subscriptionId: 'b' },
        gce: { zone: 'a', project: 'b' },
        sbd: { devices: '/dev/x' },
      }).map(([kind, parameters]) => [kind, { kind, nodes: ['lb1', 'lb2'], parameters, delay: '5s' }]),
    ),
  },
  services: {
    disk: {
      follows: 'VI_1',
      filesystem: { device: '/dev/x', directory: '/srv', type: 'ext4', options: 'noatime' },
    },
    share: {
      follows: 'VI_1',
      nfs: {
        filesystem: { device: '/dev/y', directory: '/nfs', type: 'ext4' },
        exports: [{ directory: '/nfs/a', clients: '*', options: 'rw', fsid: '7' }],
      },
    },
    web: {
      follows: 'VI_1',
      nginx: { configuration: '/etc/n.conf', status: 'http://127.0.0.1/s', program: '/usr/sbin/nginx' },
    },
  },
};

const buildPlanWithSettings = (settings: object): Plan =>
  planNodes(renderVrrpPair(), { companion: parseCompanion(stringify(settings)) }).plan;

const planWithAllKinds = buildPlanWithSettings(settingsWithAllKinds);
const plans = [
  planWithAllKinds,
  ...fixtureSubjects.flatMap((subject) => getCachedTranslation(subject).plan ?? []),
];

/** The primitive resources of all test plans, grouped by resource agent. systemd resources are left out. */
const primitives = new Map<string, Primitive[]>();
for (const resource of plans.flatMap(({ resources }) => resources)) {
  if (resource.kind !== 'primitive' || resource.agent.startsWith('systemd:')) continue;
  primitives.set(resource.agent, [...(primitives.get(resource.agent) ?? []), resource]);
}

const metadataCache = new Map<string, XmlElement | undefined>();

/** Returns the XML metadata of a resource agent from a cache, or undefined if the agent is not installed. */
function getAgentMetadata(agent: string): XmlElement | undefined {
  if (!metadataCache.has(agent)) metadataCache.set(agent, readAgentMetadata(agent));
  return metadataCache.get(agent);
}

function readAgentMetadata(agent: string): XmlElement | undefined {
  const shipped = /^ocf:kp2pcm:([\w-]+)$/.exec(agent)?.[1];
  if (shipped !== undefined) {
    return parseXml(execFileSync(getAgentPath(shipped as AgentName), ['meta-data'], { encoding: 'utf8' }));
  }
  const { status, stdout } = spawnSync('crm_resource', ['--show-metadata', agent], { encoding: 'utf8' });
  return status === 0 && stdout.includes('<resource-agent') ? parseXml(stdout) : undefined;
}

function listParameterNames(metadata: XmlElement): Set<string | undefined> {
  return new Set(findElementsByName(metadata, 'parameter').map(({ attributes }) => attributes['name']));
}

const agentsFromOtherPackages = ['ocf:heartbeat:ldirectord', 'ocf:pacemaker:ping', 'stonith:fence_xvm'];

/** Matches the fence device parameters that Pacemaker reads itself. Fence agents do not list them in their metadata. */
const pacemakerFencingParameters =
  /^(?:pcmk_(?:host_(?:list|map|check|argument)|delay_(?:base|max)|action_limit|\w+_(?:action|timeout|retries))|provides|stonith-timeout|priority)$/;

describe.skipIf(!requireTool('crm_resource'))('the metadata of a resource agent', () => {
  it.each([...primitives])('declares every parameter that the plans set: %s', (agent, all) => {
    const metadata = getAgentMetadata(agent);
    // Skip an agent that is not installed. The next test checks which agents may be missing.
    if (!metadata) return;
    const parameters = listParameterNames(metadata);
    const usedParameters = new Set(
      all.flatMap(({ attributes, attributesOnNodes = [] }) =>
        [attributes, ...attributesOnNodes.map((own) => own.attributes)].flatMap((list) => Object.keys(list)),
      ),
    );
    const isFencing = agent.startsWith('stonith:');
    expect(
      [...usedParameters].filter(
        (name) => !parameters.has(name) && !(isFencing && pacemakerFencingParameters.test(name)),
      ),
    ).toEqual([]);
  });

  it('can be read for every agent that the plans use from Debian’s resource-agents and fence-agents', () => {
    const missing = [...primitives.keys()].filter((agent) => !getAgentMetadata(agent));
    expect(missing.filter((agent) => !agentsFromOtherPackages.includes(agent))).toEqual([]);
  });

  it.each(['Filesystem', 'nfsserver', 'exportfs', 'nginx'])(
    'advertises the same timeouts and intervals as the plan sets: %s',
    (name) => {
      const metadata = getAgentMetadata(`ocf:heartbeat:${name}`);
      if (!metadata) throw new Error(`ocf:heartbeat:${name} is not installed`);
      const advertised = findElementsByName(metadata, 'action').map(({ attributes }) => attributes);
      const found = planWithAllKinds.resources.find(
        (resource) =>
          resource.kind === 'primitive' && unwrapAgent(resource.agent) === `ocf:heartbeat:${name}`,
      ) as Primitive;
      for (const { name: action, options } of found.operations) {
        const depth = options['OCF_CHECK_LEVEL'] ?? '0';
        const own = advertised.find(
          (candidate) => candidate['name'] === action && (candidate['depth'] ?? '0') === depth,
        );
        const { timeout, interval } = options;
        expect({ action, timeout, interval }).toEqual({
          action,
          timeout: own?.['timeout'],
          interval: own?.['interval'],
        });
      }
    },
  );
});

import { report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { Companion } from '../../companion/companion.ts';
import type { NotifyScript } from '../../keepalived/node-configuration.ts';
import { type Contribution, listSourcePositions } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import { listSupportedScripts, type NotifyOwner } from '../model/notify-owners.ts';

/** A cloud CLI call that moves an address or a route, and the resource agent that can replace the call. */
interface CloudCall {
  readonly call: RegExp;
  /**
   * The ocf:heartbeat agent that can replace this cloud CLI call. Undefined if resource-agents 4.16 has no such agent.
   */
  readonly agent?: string;
  /**
   * For each required parameter of the resource agent, the option of the cloud CLI that has the same value. For
   * example, `elastic_ip` corresponds to `--public-ip`. An empty string means that the user must fill in the value.
   */
  readonly parameters?: Readonly<Record<string, string>>;
  /** Agent parameters whose suggested value is fixed, as YAML text such as `monapi: true`. */
  readonly fixed?: string;
  /** Extra advice for this cloud provider. It is appended to the manual step in MIGRATION.md. */
  readonly remark?: string;
}

const needsPorts =
  'The agent gets the ports of its node from `ocf:heartbeat:openstack-info`, so add that agent as a service with `clone: true`.';

const calls: readonly CloudCall[] = [
  {
    call: /\bec2 (?:dis)?associate-address\b/,
    agent: 'awseip',
    parameters: { elastic_ip: '--public-ip', allocation_id: '--allocation-id' },
  },
  {
    call: /\bec2 (?:un)?assign-private-ip-addresses\b/,
    agent: 'awsvip',
    parameters: { secondary_private_ip: '--private-ip-addresses' },
  },
  {
    call: /\bec2 (?:create|replace|delete)-route\b/,
    agent: 'aws-vpc-move-ip',
    parameters: { ip: '', routing_table: '--route-table-id', interface: '' },
    // The agent parameter `monapi` makes aws-vpc-move-ip monitor the route in AWS. Without this parameter, the agent
    // checks only the local interface.
    fixed: 'monapi: true',
  },
  {
    call: /\broute53 change-resource-record-sets\b/,
    agent: 'aws-vpc-route53',
    parameters: { hostedzoneid: '--hosted-zone-id', fullname: '' },
  },
  {
    call: /\bgcloud\b.* instances network-interfaces update\b/,
    agent: 'gcp-vpc-move-vip',
    parameters: { alias_ip: '--aliases' },
  },
  {
    call: /\bgcloud\b.* routes (?:create|delete)\b/,
    agent: 'gcp-vpc-move-route',
    parameters: { ip: '' },
  },
  {
    call: /\baz network (?:nic|lb|route-table|public-ip)(?: [a-z-]+)* (?:create|update|delete|add|remove)\b/,
    remark:
      'Alternatively, put the address on an Azure load balancer. `ocf:heartbeat:azure-lb` answers its ' +
      'health probe on the node that runs the group. That agent does not move addresses or routes itself.',
  },
  {
    call: /\baliyun(?:cli)? vpc (?:Create|Delete)RouteEntry\b/i,
    agent: 'aliyun-vpc-move-ip',
    parameters: { address: '', routing_table: '--RouteTableId', interface: '' },
    remark:
      'The agent also adds the address to the interface as a /32, and fails if that /32 already exists. ' +
      'In `virtual_ipaddress`, give the VIP the prefix length of its network.',
  },
  {
    call: /\baliyun(?:cli)? (?:vpc (?:Una|A)ssociate(?:EipAddress|HaVip)|ecs (?:Una|A)ssignPrivateIpAddresses)\b/i,
  },
  {
    call: /\boci network vnic (?:un)?assign-private-ip\b/,
    agent: 'ocivip',
    parameters: { secondary_private_ip: '--ip-address', cidr_netmask: '' },
    remark:
      'The agent also adds the address to the interface, and fails if it already exists. ' +
      '`cidr_netmask` must therefore differ from the prefix length in `virtual_ipaddress`.',
  },
  {
    call: /\bopenstack (?:floating ip (?:un)?set|server (?:add|remove) floating ip)\b/,
    agent: 'openstack-floating-ip',
    parameters: { ip_id: '', subnet_id: '' },
    remark: needsPorts,
  },
  {
    call: /\bopenstack port (?:un)?set\b.*--allowed-address\b/,
    agent: 'openstack-virtual-ip',
    parameters: { ip: '', subnet_id: '' },
    remark: needsPorts,
  },
  { call: /\bhcloud floating-ip (?:un)?assign\b/ },
  // This pattern matches curl requests to the HTTP APIs of Hetzner and DigitalOcean.
  { call: /^(?=.*assign).*\/(?:floating|reserved)_ips\/[^\s/]+\/actions\b/s },
  { call: /\bdoctl compute (?:floating|reserved)-ip-action (?:un)?assign\b/ },
  { call: /\bgcloud\b.* instances (?:add|delete)-access-config\b/ },
];

/**
 * Recognises a notify command that moves an address with a cloud CLI, such as `aws ec2 associate-address`. Returns
 * undefined if kp2pcm.yaml already has a resource agent for that job. The contents of script files are not examined.
 */
export function findCloudCliCall(
  { argv }: Pick<NotifyScript, 'argv'>,
  companion: Companion | undefined,
): CloudCall | undefined {
  const text = argv.join(' ');
  const found = calls.find(({ call }) => call.test(text));
  const isInCompanion = (companion?.services ?? []).some(
    ({ what }) => what.kind === 'agent' && what.agent.value === `ocf:heartbeat:${found?.agent}`,
  );
  return isInCompanion ? undefined : found;
}

export const cloudScriptRisk =
  'The script runs once, and nothing checks its result. If it fails, the cloud address stays on the previous node.';

function suggestAgentInsteadOfCloudCli(
  { agent, parameters = {}, fixed }: CloudCall,
  script: NotifyScript,
  instanceName: string,
): string {
  if (agent === undefined)
    return (
      'The package resource-agents has no agent for this call, so the script stays in use. After each ' +
      'failover, check which node has the address in the cloud, or write an agent that monitors it.'
    );
  const values = Object.entries(parameters).map(
    ([name, option]) => `${name}: ${findOptionValue(script, option)}`,
  );
  if (fixed) values.push(fixed);
  return (
    `Use \`ocf:heartbeat:${agent}\`, which monitors the address in the cloud and retries after a failure. ` +
    `In kp2pcm.yaml, under \`services\`, add \`cloud-address: { follows: ${instanceName}, agent: ` +
    `ocf:heartbeat:${agent}, parameters: { ${values.join(', ')} } }\` with your values. ` +
    'Then remove these lines from the files that kp2pcm reads, and translate again.'
  );
}

/**
 * Returns the value of a command line option in a notify command. Returns `…` as a placeholder if the value is missing
 * or has special characters.
 */
function findOptionValue({ argv }: NotifyScript, option: string): string {
  const words = argv.flatMap((word) => word.split(/[\s=]+/));
  const value = option === '' ? undefined : words[words.indexOf(option) + 1];
  return words.includes(option) && /^[\w.:/-]+$/.test(value ?? '') ? `${value}` : '…';
}

/**
 * Warns about notify scripts that move an address with a cloud CLI, such as `aws ec2 associate-address`. Each kind of
 * command gets one warning and one manual step.
 */
export function reportCloudCliCallsInNotifyScripts(
  owner: NotifyOwner,
  companion: Companion | undefined,
): Contribution[] {
  const scripts = listSupportedScripts(owner.members);
  const byCall = groupByKey(scripts, (script) => findCloudCliCall(script, companion));
  return [...byCall].flatMap(([call, callingScripts]): Contribution[] => {
    if (!call) return [];
    const { agent, remark } = call;
    const [first, ...others] = callingScripts;
    const instruction = `${cloudScriptRisk} ${suggestAgentInsteadOfCloudCli(call, first, owner.name)}${remark ? ` ${remark}` : ''}`;
    const from = listSourcePositions(callingScripts.map((script) => script.from));
    const finding = report(pacemakerFindings.cloudAddressByScript, {
      summary: `a notify script moves the cloud address of ${owner.name}`,
      detail: cloudScriptRisk,
      at: first.from.directive.span,
      notes: others.map((repeated) => ({ text: 'the same call', at: repeated.from.directive.span })),
      help:
        agent === undefined
          ? 'resource-agents has no agent for this call, so the script stays in use; after each failover, check which node has the address'
          : `use ocf:heartbeat:${agent}; MIGRATION.md has the lines for kp2pcm.yaml`,
    });
    const title = `Monitor the cloud address of ${owner.name}`;
    return [{ manualSteps: [{ title, instruction, when: 'before', from }], diagnostics: [finding] }];
  });
}

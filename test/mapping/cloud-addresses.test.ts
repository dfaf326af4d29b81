import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const translateWithNotifyMaster = (script: string) =>
  translateNodes(renderVrrpPair({ lines: `notify_master "${script}"`, addresses: ['10.0.0.5/24'] }));

it.each([
  ['/usr/bin/aws ec2 associate-address --allocation-id eipalloc-1', 'awseip', 'allocation_id: eipalloc-1'],
  [
    "sh -c 'aws --region x ec2 assign-private-ip-addresses --private-ip-addresses 10.0.0.5'",
    'awsvip',
    'secondary_private_ip: 10.0.0.5',
  ],
  ['aws ec2 replace-route --route-table-id=rtb-1', 'aws-vpc-move-ip', 'routing_table: rtb-1'],
  [
    'gcloud compute instances network-interfaces update lb1 --aliases 10.0.0.5/32',
    'gcp-vpc-move-vip',
    'alias_ip: 10.0.0.5/32',
  ],
  ['aws ec2 replace-route --route-table-id rtb-1', 'aws-vpc-move-ip', 'monapi: true'],
  ['openstack floating ip set --port p vip', 'openstack-floating-ip', 'openstack-info'],
  [
    'az network nic ip-config update --name vip --private-ip-address 10.0.0.5',
    undefined,
    'does not move addresses or routes',
  ],
  ['az network route-table route update --name vip', undefined, 'so the script stays'],
  ['aliyun vpc AssociateEipAddress --AllocationId eip-1', undefined, 'resource-agents has no agent'],
  [
    'curl -X POST https://api.hetzner.cloud/v1/floating_ips/42/actions/assign',
    undefined,
    'resource-agents has no agent',
  ],
  ['hcloud floating-ip assign vip lb1', undefined, 'resource-agents has no agent'],
])(
  'a notify script that moves a cloud address gets a warning and one manual step with advice: %s',
  (script, agent, words) => {
    const { plan, diagnostics } = translateWithNotifyMaster(script);
    expect(diagnostics.filter(({ code }) => code === 'KP391')).toHaveLength(1);
    const steps = plan?.manualSteps.filter(({ title }) => title.includes('cloud')) ?? [];
    expect(steps.map(({ from }) => from.length)).toEqual([2]);
    expect(steps[0]?.instruction).toContain(words);
    const suggestedAgent = /agent: ocf:heartbeat:([\w-]+),/.exec(steps[0]?.instruction ?? '')?.[1];
    expect(suggestedAgent).toBe(agent);
  },
);

it.each([
  'aws ec2 describe-addresses --allocation-id eipalloc-1',
  'az network nic ip-config show --name vip',
  'curl https://api.hetzner.cloud/v1/floating_ips/42/actions',
])('a notify script that only queries the cloud gets no warning about a cloud address: %s', (script) => {
  const { diagnostics } = translateWithNotifyMaster(script);
  expect(diagnostics.map(({ code }) => code)).not.toContain('KP391');
});

import type { Event } from './random-chain.ts';

/** Inserts a resource into the CIB after the last member of the first group. */
function appendGroupMember(cib: string, resource: string): string {
  const [group = ''] = /<group id="[^"]*">[\s\S]*?<\/group>/.exec(cib) ?? [];
  const end = group.lastIndexOf('</primitive>') + '</primitive>'.length;
  return cib.replace(group, () => group.slice(0, end) + resource + group.slice(end));
}

function appendVipToFirstGroup(cib: string, id: string, address: string): string {
  const pairs = Object.entries({ ip: address, cidr_netmask: '24', nic: 'eth0' }).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  const parameters = `<instance_attributes id="${id}-values">${pairs.join('')}</instance_attributes>`;
  const agent = 'class="ocf" provider="heartbeat" type="IPaddr2"';
  return appendGroupMember(cib, `<primitive id="${id}" ${agent}>${parameters}</primitive>`);
}

function toggleStandby(cib: string, node: string): string {
  const standby = `<instance_attributes id="own-${node}"><nvpair id="own-${node}-standby" name="standby" value="on"/></instance_attributes>`;
  const pattern = new RegExp(`(<node id="${node}" uname="${node}") ?(?:/>|>[\\s\\S]*?</node>)`);
  return cib.replace(pattern, (nodeXml, start) =>
    nodeXml.includes('standby') ? `${start}/>` : `${start}>${standby}</node>`,
  );
}

/** Returns the CIB as it would be after an administrator's action, such as adding a VIP or refreshing a resource. */
export function applyManualChangeToCib(cib: string, event: Event, id: string): string {
  switch (event.kind) {
    case 'resource':
      return appendGroupMember(
        cib,
        `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"></primitive>`,
      );
    case 'address':
      return appendVipToFirstGroup(cib, id, event.address);
    case 'score': {
      const [, group] = /<group id="([^"]*)"/.exec(cib) ?? [];
      const constraint = `<rsc_location id="${id}" rsc="${group}" node="lb1" score="1"/>`;
      return cib.replace('</constraints>', `${constraint}</constraints>`);
    }
    case 'value':
      return cib.replaceAll(/(name="failure-timeout" value=")60s/g, '$190s');
    case 'refresh':
      return cib.replaceAll('_start_0" operation="start"', '_monitor_0" operation="monitor"');
    case 'standby':
      return toggleStandby(cib, event.node);
    case 'check':
      return cib;
  }
}

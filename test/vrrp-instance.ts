/** Options for generating a `vrrp_instance` block in a test. Omitted options get defaults that Keepalived accepts. */
export interface InstanceOptions {
  /** The virtual_router_id. It also sets the default name and VIP: 2 gives VI_2 with 192.0.2.2/24. */
  readonly id?: number;
  readonly name?: string;
  readonly interface?: string;
  readonly priority?: number;
  readonly addresses?: readonly string[];
  /** Additional lines to put inside the vrrp_instance block. */
  readonly lines?: string | readonly string[];
  /** Text to put before the vrrp_instance block, such as a vrrp_script definition. */
  readonly before?: string;
}

export function renderVrrpInstance({
  id = 1,
  name = `VI_${id}`,
  interface: link = 'eth0',
  priority,
  addresses = [`192.0.2.${id}/24`],
  lines = [],
  before = '',
}: InstanceOptions = {}): string {
  const all = [`interface ${link}`, `virtual_router_id ${id}`];
  if (priority !== undefined) all.push(`priority ${priority}`);
  all.push(...[lines].flat());
  if (addresses.length > 0) all.push('virtual_ipaddress {', ...addresses, '}');
  return `${before}vrrp_instance ${name} {\n${all.join('\n')}\n}\n`;
}

/** Returns the configurations of two nodes that differ only in priority: lb1 has 150 and lb2 has 100. */
export function renderVrrpPair(instance: InstanceOptions = {}): { lb1: string; lb2: string } {
  const renderWithPriority = (priority: number) => renderVrrpInstance({ ...instance, priority });
  return { lb1: renderWithPriority(150), lb2: renderWithPriority(100) };
}

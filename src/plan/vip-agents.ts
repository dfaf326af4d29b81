/**
 * The resource agent that moves VIPs without downtime. It starts them on the new node before it stops them on the old
 * node.
 */
export const migratingAgent = 'ocf:kp2pcm:vip';

/** Only a stored plan has this agent, which takes a list of VIPs too. */
export const listAgent = 'ocf:kp2pcm:addresses';

/** Matches the kp2pcm agents that support the actions migrate_to and migrate_from. */
export const ableToMigrate = /^ocf:kp2pcm:(?:vip|address|addresses|vmac|ip-route|rule)$/;

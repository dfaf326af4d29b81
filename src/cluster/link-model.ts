import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import type { TrackedObject } from '../keepalived/election.ts';
import type { VrrpInstance } from '../keepalived/node-configuration.ts';
import type { BoundDirective } from '../keepalived/words/bound-directive.ts';

/**
 * Lists the network interfaces that a VRRP instance uses. The result separates the interfaces that Keepalived monitors
 * automatically, even without track_interface, from the others.
 * The logic follows vrrp_complete_instance in Keepalived's vrrp.c. It shares no code with the translation in
 * src/mapping, so that `kp2pcm verify` can detect mistakes in the translation.
 */
export function splitInterfacesIntoTrackedAndUntracked(
  instance: VrrpInstance,
  release: Release,
): { readonly tracked: TrackedObject[]; readonly untracked: string[] } {
  const trackingLines = new Map<string, BoundDirective | undefined>();
  const addInterface = (name: string | undefined, isTracked: boolean, line: BoundDirective) => {
    // Skip the loopback interface, which is always up. Also skip an interface that Keepalived already tracks, because a
    // later VIP with no_track does not turn tracking off.
    if (name === undefined || name === 'lo' || trackingLines.get(name)) return;
    trackingLines.set(name, isTracked ? line : undefined);
  };
  const { value: primary, from: primaryLine = instance.directive } = instance.interface;
  const tracksPrimary = instance.tracksOwnInterface.value;
  addInterface(primary, tracksPrimary, primaryLine);
  const exemptsPrimary = !tracksPrimary && isReleaseAtLeast(release, '2.0.20');
  for (const { device = primary, noTrack, from } of instance.addresses) {
    const isOnPrimary = device === primary || device === instance.virtualInterface?.name;
    addInterface(device, !noTrack && !(isOnPrimary && exemptsPrimary), from);
  }
  for (const route of instance.virtualRoutes) addInterface(route.device, route.tracked, route.from);
  for (const rule of instance.virtualRules) {
    addInterface(rule.incomingInterface, rule.tracked, rule.from);
    addInterface(rule.outgoingInterface, rule.tracked, rule.from);
  }
  const links = [...trackingLines];
  return {
    tracked: links.flatMap(([name, line]): TrackedObject | [] =>
      line ? { kind: 'interface', name, weight: 0, reverse: false, from: [line.directive.span] } : [],
    ),
    untracked: links.flatMap(([name, line]) => (line ? [] : name)),
  };
}

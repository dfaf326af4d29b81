import { contentsOf } from '../plan/contents.ts';
import type { Followed, Plan, PlanBody } from '../plan/plan.ts';
import { visibleLine } from '../shell/quote-text.ts';
import { wrapText } from './escaped-text.ts';

/**
 * What lets a group follow a resource, as words of pcs, which has a name for the role since 0.10.10. The addresses stay until the
 * demotion is done: a standby has to receive all before it is promoted (pgsqlms refuses otherwise).
 */
export function followingWords({ id, group, resource }: Followed, plan: PlanBody): string[][] {
  const order = (name: string, first: readonly string[], second: readonly string[]) => {
    return ['constraint', 'order', ...first, 'then', ...second, 'symmetrical=false', `id=${id}-${name}`];
  };
  const demote = ['demote', resource];
  const stop = ['stop', group];
  return [
    ['constraint', 'colocation', 'add', group, 'with', 'Promoted', resource, 'score=INFINITY', `id=${id}`],
    order('order', ['promote', resource], ['start', group]),
    // DRBD cannot be demoted while its disk is mounted.
    mountsDisk(group, plan) ? order('order-back', stop, demote) : order('order-back', demote, stop),
  ];
}

function mountsDisk(group: string, plan: PlanBody): boolean {
  const { primitive } = contentsOf(plan);
  const members = plan.resources.flatMap((resource) =>
    resource.kind === 'group' && resource.id === group ? resource.members : [],
  );
  return members.some((member) => primitive(member)?.agent === 'ocf:heartbeat:Filesystem');
}

const width = 100;

const fencingLine =
  'FENCING IS OFF: no device is configured, as Keepalived had none. A node that stops responding is considered failed, and an address that cannot be stopped is not moved to another node.';

/** What a file that describes the cluster without changing it says of itself, as lines of a comment. */
export function targetHead(
  plan: Plan,
  how: readonly string[],
  naming = 'Put in what uname -n says on the node, everywhere in this file.',
): string[] {
  const { sources, planId, files, nodes, properties, secrets } = plan;
  const assumed = nodes.filter(({ variable }) => variable !== undefined).map(({ name }) => name);
  const areAssumed = assumed.length === 1 ? 'is an assumption' : 'are assumptions';
  const fencing = properties.find(({ name }) => name === 'stonith-enabled');
  const renamed = 'Pacemaker 3.0.2 and newer call stonith-enabled fencing-enabled, and warn of the old name.';
  const places = secrets.map(({ placeholder, kind, source }) => `${placeholder}: ${kind} ${source}`);
  const following = (plan.followed ?? [])
    .flatMap((followed) => followingWords(followed, plan))
    .map((words) => `pcs ${words.join(' ')}`);
  const paragraphs = [
    `Made by kp2pcm from ${sources.join(', ')}; plan ${planId}.`,
    assumed.length > 0 && `NAMES: ${assumed.join(' and ')} ${areAssumed}. ${naming}`,
    'Keepalived must not hold the addresses while Pacemaker starts them. migrate.sh of the same plan hands them over without a gap, and rollback.sh takes them back; MIGRATION.md says what differs and what is left to do.',
    ...how,
    files.length > 0 &&
      `FILES: run install-files.sh on every node first; kp2pcm prints that script if its emit option is "files". It installs ${[...new Set(files.map(({ path }) => path))].join(', ')}.`,
    fencing && (fencing.value === 'false' ? `${fencingLine} ${renamed}` : renamed),
    following.length > 0 &&
      `What the addresses follow is not from this plan. If this file does not say it, run afterwards: ${following.join('; ')}.`,
    places.length > 0 &&
      `SECRETS: put them in where these words stand, and keep the file to yourself. ${places.join('; ')}.`,
  ];
  return paragraphs.flatMap((text) => (text ? wrapText(visibleLine(text), width, '  ') : []));
}

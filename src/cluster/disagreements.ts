import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { Span } from '../../grammar/source/span.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import { placeKey } from '../keepalived/secrets.ts';
import {
  argumentOf,
  argumentSpan,
  type BoundDirective,
  childrenNamed,
} from '../keepalived/words/bound-directive.ts';
import type { FailoverInstance, MemberOf } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';

export type Member = MemberOf<VrrpInstance>;

export const onOneNode = 'After the migration this is over: Pacemaker runs the addresses on one node.';

/** Where nodes of one instance ignore each other's adverts, or track different checks. */
export function disagreements(
  instance: FailoverInstance,
  configurations: readonly NodeConfiguration[],
): (Diagnostic | undefined)[] {
  return [
    names(instance),
    versions(instance),
    authentication(instance, configurations),
    ...tracking(instance),
    idlePreemption(instance),
  ];
}

/** Where a line of the instance is; its first one if there is none. */
export function placeOf({ configured }: Member, line?: BoundDirective): Span {
  return (line ?? configured.directive).directive.span;
}

export function nodesOf(members: readonly Member[], between = ', '): string {
  return members.map(({ node }) => node).join(between);
}

/** The first member's line as the place, or its instance where it has no such line; a note for each of the others. */
export function inTurn(
  members: readonly Member[],
  describe: (member: Member) => string,
  line: (instance: VrrpInstance) => BoundDirective | undefined,
): Pick<Diagnostic, 'at' | 'notes'> {
  const [first, ...notes] = members.map((member) => ({
    text: describe(member),
    at: placeOf(member, line(member.configured)),
  }));
  return { ...(first && { at: first.at }), notes };
}

function names({ name, members }: FailoverInstance): Diagnostic | undefined {
  const other = members.find(({ configured }) => configured.name !== name);
  const first = members.find(({ configured }) => configured.name === name);
  if (!other || !first) return undefined;
  return report(clusterFindings.namesDiffer, {
    summary: `${name} of ${first.node} is called ${other.configured.name} on ${other.node}`,
    detail: `Keepalived does not compare the names: it is one instance anyway. Pacemaker's group is called ${name}.`,
    at: argumentSpan(first.configured.directive),
    notes: [
      { text: `${other.node}: ${other.configured.name}`, at: argumentSpan(other.configured.directive) },
    ],
    help: 'if they are two instances, give them different addresses and identifiers',
  });
}

/** Measured with 2.2.7: `wrong version. Received 3 and expect 2`, and both hold the addresses. */
function versions({ name, members }: FailoverInstance): Diagnostic | undefined {
  if (new Set(members.map(({ configured }) => configured.version.value)).size < 2) return undefined;
  return report(clusterFindings.versionsDiffer, {
    summary: `${name} has VRRP version 2 on one node and 3 on another`,
    detail: 'Each drops the other’s adverts: both become master.',
    after: onOneNode,
    ...inTurn(
      members,
      ({ node, configured }) => `${node}: version ${configured.version.value}`,
      ({ version }) => version.from,
    ),
    help: 'use one version on all nodes',
  });
}

/** The effective authentication: both words are needed, and neither version 3 nor strict mode has any. Eight bytes are used. */
function authenticationOf(member: Member, configurations: readonly NodeConfiguration[]) {
  const { node, configured } = member;
  const blocks = childrenNamed(configured.directive, 'authentication');
  const last = (keyword: string) => blocks.flatMap((block) => childrenNamed(block, keyword)).at(-1);
  const [type, pass] = [last('auth_type'), last('auth_pass')];
  const kind = type ? argumentOf(type) : '';
  const at = placeOf(member, pass ?? blocks[0]);
  const isKnown = (kind === 'PASS' || kind === 'AH') && configured.version.value === 2;
  if (!pass || !isKnown || configured.strict.value) return { node, type: 'none', password: '', at };
  const passwords = configurations.find((configuration) => configuration.node === node)?.passwords;
  const bytes = new TextEncoder().encode(passwords?.get(placeKey(argumentSpan(pass))) ?? '').slice(0, 8);
  return { node, type: kind, password: bytes.join(' '), at };
}

/** Measured with 2.2.7: `received a 1 auth, expecting 0!` and `received an invalid passwd!`, and both hold the addresses. */
function authentication(
  { name, members }: FailoverInstance,
  configurations: readonly NodeConfiguration[],
): Diagnostic | undefined {
  const [first, ...others] = members.map((member) => authenticationOf(member, configurations));
  const other = others.find(({ type, password }) => type !== first?.type || password !== first.password);
  if (!first || !other) return undefined;
  const sameType = first.type === other.type;
  return report(clusterFindings.authenticationDiffers, {
    summary: sameType
      ? `${name} has another password on ${other.node} than on ${first.node}`
      : `${name} has auth_type ${first.type} on ${first.node} and ${other.type} on ${other.node}`,
    detail: `Each drops the adverts of the other: both become master.${sameType ? ' Only the first eight bytes of a password are compared.' : ''}`,
    after: onOneNode,
    at: first.at,
    notes: [
      { text: `${other.node}: ${sameType ? 'another password' : `auth_type ${other.type}`}`, at: other.at },
    ],
    help: 'use the same authentication on all nodes, or none',
  });
}

/** A check that one node tracks must be tracked on the others, or they keep the addresses while their service is down. */
function tracking({ name, members }: FailoverInstance): Diagnostic[] {
  const scripts = new Set(
    members.flatMap(({ configured }) => configured.trackScripts.map((trackScript) => trackScript.name)),
  );
  return [...scripts].flatMap((script) => {
    const entryOf = ({ configured }: Member) =>
      configured.trackScripts.find((trackScript) => trackScript.name === script);
    const [tracking, without] = [members.filter(entryOf), members.filter((member) => !entryOf(member))];
    const entry = tracking[0] && entryOf(tracking[0]);
    if (without.length === 0 || !entry) return [];
    return report(clusterFindings.trackedOnSomeNodes, {
      summary: `${name} tracks ${script} on ${nodesOf(tracking)} only`,
      detail: `On ${nodesOf(without)} the addresses can stay or arrive whatever the result of the check is.`,
      at: entry.from.directive.span,
      notes: without.map((member) => ({ text: `${member.node} does not track it`, at: placeOf(member) })),
      help: 'track it on all nodes, unless they are meant to differ',
    });
  });
}

/** Without weights the nodes of the lowest priority never preempt, so that nopreempt makes no difference there. */
function idlePreemption({ name, members }: FailoverInstance): Diagnostic | undefined {
  if (members.some(hasWeight)) return undefined;
  const [highest, ...others] = [...members].sort(
    (a, b) => b.configured.priority.value - a.configured.priority.value,
  );
  const lowest = others.at(-1)?.configured.priority.value ?? Number.POSITIVE_INFINITY;
  const able = members.filter(({ configured }) => configured.priority.value > lowest);
  if (!highest || able.length === 0) return undefined;
  const holds = ({ configured }: Member) => !configured.preempts.value;
  const isLacking = able.every(holds);
  if (!isLacking && able.some(holds)) return undefined;
  // One that state MASTER clears is written, and makes no difference either.
  const isIdle = (member: Member) =>
    isLacking ? childrenNamed(member.configured.directive, 'nopreempt').length === 0 : holds(member);
  const idle = members.filter((member) => !able.includes(member) && isIdle(member));
  const [first] = idle;
  if (!first) return undefined;
  const nodes = nodesOf(idle);
  if (isLacking)
    return report(clusterFindings.nopreemptNotOnLowerNode, {
      summary: `nopreempt of ${name} is missing on ${nodes}`,
      detail: `It makes no difference as long as no other node has a lower priority than ${first.node}.`,
      at: placeOf(highest, highest.configured.preempts.from),
      notes: idle.map((member) => ({ text: `${member.node} lacks it`, at: placeOf(member) })),
      help: `write nopreempt on ${nodes} too, so that a change of the priorities does not change this`,
    });
  const line = first.configured.preempts.from;
  return (
    line &&
    report(clusterFindings.nopreemptOnLowerNode, {
      summary: `nopreempt of ${name} is only on ${nodes}, which has the lower priority`,
      detail: `It only prevents a node from taking the addresses from one with a lower priority: ${highest.node} still takes them back when it returns. The translation does the same.`,
      at: line.directive.span,
      notes: [
        {
          text: `${highest.node} has the higher priority`,
          at: placeOf(highest, highest.configured.priority.from),
        },
      ],
      help: `if ${highest.node} must not take them back, write nopreempt there, with state BACKUP`,
    })
  );
}

/** Whether something that the instance tracks may change its priority. */
export function hasWeight({ configured }: Member): boolean {
  const { trackScripts, trackInterfaces, trackProcesses, trackFiles, trackBfds } = configured;
  const entries = [trackScripts, trackInterfaces, trackProcesses, trackFiles, trackBfds].flat();
  return entries.some(({ weight }) => weight !== 0);
}

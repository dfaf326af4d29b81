import type { Rewording } from './rewording.ts';

/**
 * The current and the earlier text of warnings about the syntax and meaning of keepalived.conf. If a user accepted a
 * warning in kp2pcm.yaml by quoting its earlier text, this table keeps the warning accepted.
 */
export const readingRewordings: readonly Rewording[] = [
  {
    code: 'KP051',
    now: 'Keepalived does not treat {sign} as a quote',
    earlier: '{sign} is not a quote to Keepalived',
  },
  {
    code: 'KP101',
    now: 'a check has no effect: unknown keyword',
    earlier: 'a check does not count: unknown keyword',
  },
  { code: 'KP107', now: ': the only valid value is never', earlier: ': not never' },
  { code: 'KP107', now: ' has no effect without a regex', earlier: ' without a regex' },
  { code: 'KP107', now: 'is rounded to {seconds} in VRRP', earlier: 'is {seconds} in VRRP' },
  {
    code: 'KP117',
    now: 'a failure of {check} does not move {group}',
    earlier: '{check} is ignored: the instance is a member of a sync group',
  },
  {
    code: 'KP131',
    now: ', and gets its setting: inhibit_on_failure is on',
    earlier: ': it is inhibited, like that one',
  },
  {
    code: 'KP131',
    now: ', and gets its setting: inhibit_on_failure is off',
    earlier: ': it is not inhibited, like that one',
  },
  {
    code: 'KP143',
    now: 'an instance on this interface would fail over before the delay ends',
    earlier: 'an instance there would take over earlier',
  },
  { code: 'KP143', now: 'an entry has at most two delays', earlier: 'a third time' },
  { code: 'KP143', now: 'use_vmac takes at most two words', earlier: 'a third word of use_vmac' },
  { code: 'KP143', now: 'the rest of the line is not used', earlier: 'what follows in the line is not used' },
  {
    code: 'KP146',
    now: 'unicast_fault_no_peer is set, but there',
    earlier: 'unicast_fault_no_peer, and there',
  },
  { code: 'KP147', now: 'strict mode overrides it', earlier: 'strict mode decides it' },
  { code: 'KP147', now: 'cannot have a virtual interface', earlier: 'can have none' },
  { code: 'KP147', now: 'does not allow a custom MAC address', earlier: 'excludes a MAC address of its own' },
  {
    code: 'KP152',
    now: 'counts as failed until it has succeeded',
    earlier: 'is failed until its first results',
  },
  {
    code: 'KP155',
    now: 'can have at most {count} addresses: {address} and all later ones are dropped',
    earlier: 'has at most {count} addresses: those from {address} on are dropped',
  },
  {
    code: 'KP156',
    now: 'the quotes around {word} are read as separate words',
    earlier: 'the quotes of {word} are words by themselves',
  },
  {
    code: 'KP167',
    now: 'no prefix length is given for {addresses}, although {other} has one',
    earlier: '{addresses} without a prefix length, next to {other}',
  },
];

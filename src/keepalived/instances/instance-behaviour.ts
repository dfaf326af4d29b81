import { keepalivedFindings } from '../findings.ts';
import { argumentOf, type BoundDirective, childrenNamed } from '../words/bound-directive.ts';
import { takeBack } from '../words/entry-messages.ts';
import type { Reading, ReadingLog, Setting } from '../words/reading-log.ts';
import { readBoolean, readLenientWhole } from '../words/values.ts';
import type { InstanceFacts } from './instance-facts.ts';
import { strictly } from './strict-mode.ts';

/** What an instance does with packets, adverts and messages, apart from the election. */
export function readBehaviour(facts: InstanceFacts, hasVirtualInterface: boolean) {
  const { block, log, globals } = facts;
  const [from] = childrenNamed(block, 'notify_deleted');
  // Of these only repeated lines and wrong values matter.
  log.flag(block, 'linkbeat_use_polling');
  log.last(block, 'debug', 0, readLenientWhole);
  log.last(block, 'skip_check_adv_addr', false, readSkip);
  const adverts = { lower_prio_no_advert: true, higher_prio_send_advert: false };
  for (const [keyword, inStrict] of Object.entries(adverts))
    strictly(log.last(block, keyword, inStrict, readBoolean), inStrict, facts, true);
  const notifiesDeleted: Setting<boolean> = { value: from !== undefined, from };
  return {
    /** The host answers on the addresses. */
    accepts: readAccept(facts),
    /** False with a line: Keepalived ignores it, since a virtual interface has it anyway. */
    promotesSecondaries: hasVirtualInterface ? readPromotion(facts) : log.isOn(block, 'promote_secondaries'),
    smtpAlert: log.last(block, 'smtp_alert', globals.smtpAlert.value, readBoolean),
    /** Of the instance itself; what is not set here comes from its group and global_defs. */
    notifiesPriorityChanges: readPriorityChanges(block, log),
    /** DELETED is reported when a reload removes the instance, instead of FAULT. */
    notifiesDeleted,
  };
}

export function readPriorityChanges(block: BoundDirective, log: ReadingLog): Setting<boolean | undefined> {
  return log.last<boolean | undefined>(block, 'notify_priority_changes', undefined, readBoolean);
}

/** In strict mode only the owner of the addresses accepts packets; in version 2 not even with accept. */
function readAccept({ block, strict, isOwner, version, log }: InstanceFacts): Setting<boolean> {
  const given = log.last<boolean>(block, ['accept', 'no_accept'], isOwner || !strict, (line) => ({
    value: line.directive.words[0].value === 'accept',
  }));
  if (!given.value || isOwner || !strict || version !== 2) return given;
  if (given.from) takeBack(given.from, 'strict mode excludes it in VRRP version 2', log);
  return { value: false };
}

/** Any word that is a boolean switches it on, even `off` (measured with 2.2.7 and 2.4.3). */
function readSkip(line: BoundDirective): Reading<boolean> {
  const reading = readBoolean(line);
  if ('problem' in reading || reading.value) return reading;
  return { problem: `Keepalived treats ${argumentOf(line)} as on`, instead: true, shown: 'on' };
}

function readPromotion({ block, log }: InstanceFacts): Setting<boolean> {
  const from = log.flag(block, 'promote_secondaries');
  if (!from) return { value: false };
  log.say(from, keepalivedFindings.withoutEffect, {
    summary: 'promote_secondaries has no effect in Keepalived: a virtual interface has it anyway',
    detail:
      'Keepalived reports it and ignores it. It has an effect only if the addresses move to the base interface.',
    help: 'keep the line if the addresses move to the base interface; otherwise delete it',
  });
  return { value: false, from };
}

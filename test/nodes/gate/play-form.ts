// Chooses the events and the judge that fit a form.
import { createSeededRandom, toShuffled } from '../prove/random-numbers.ts';
import { listEvents } from './events.ts';
import { type Form, forms } from './forms.ts';
import { closingLvsSteps, listLvsEvents, playLvsRound } from './lvs/round.ts';
import { listNfsEvents, playNfsRound } from './nfs/round.ts';
import { playRound } from './round.ts';
import { closingSteps } from './steps.ts';

/** Lists the events of a form in the order that the seed gives, and then the closing steps. */
export function drawSteps(name: string, seed: number): readonly string[] {
  const shuffle = (events: readonly string[]): readonly string[] =>
    toShuffled(events, createSeededRandom(seed));
  if (forms[name]?.balances) return [...shuffle(listLvsEvents()), ...closingLvsSteps];
  const drift = forms[name]?.needsPassword ? ['drifted-keepalived-conf'] : [];
  return [...shuffle(forms[name]?.disk ? listNfsEvents() : listEvents(name)), ...drift, ...closingSteps];
}

export function playForm(form: Form, steps: readonly string[], release?: string): Promise<string[]> {
  if (form.balances) return playLvsRound(form, steps, release);
  return (form.disk ? playNfsRound : playRound)(form, steps, release);
}

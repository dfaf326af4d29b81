// Chooses the events and the judge that fit a form.
import { createSeededRandom, toShuffled } from '../prove/random-numbers.ts';
import { listEvents } from './events.ts';
import { type Form, forms } from './forms.ts';
import { listNfsEvents, playNfsRound } from './nfs/round.ts';
import { playRound } from './round.ts';
import { closingSteps } from './steps.ts';

/** Lists the events of a form as EVENT:TARGET, in the order that the seed gives, and then the closing steps. */
export const drawSteps = (name: string, seed: number): readonly string[] => [
  ...toShuffled(forms[name]?.disk ? listNfsEvents() : listEvents(name), createSeededRandom(seed)),
  ...closingSteps,
];

export const playForm = (form: Form, steps: readonly string[], release?: string): Promise<string[]> =>
  (form.disk ? playNfsRound : playRound)(form, steps, release);

import { getResourceLookupTables } from '../../../plan/contents.ts';
import type { Plan } from '../../../plan/plan.ts';
import { listCostsOfOperation, listLossesOfAvailability } from './costs.ts';
import { listNewAbilities, listSmallGains } from './gains.ts';
import { listBestOptions, movesData } from './options.ts';
import type { Point } from './point.ts';

/** The gain and cost of one migration in a few words. */
export interface GainAndCost {
  /** What the cluster can do and Keepalived could not. Empty if the migration gains almost nothing. */
  readonly gains: readonly string[];
  /** The events in which the VIPs are down for longer than with Keepalived. */
  readonly costs: readonly string[];
  /** The one or two options that would gain most. */
  readonly options: readonly string[];
}

export function summarizeGainAndCost(plan: Plan): GainAndCost {
  const listLabels = (points: readonly Point[]) => points.map(({ label }) => label);
  return {
    gains: listLabels(listNewAbilities(plan)),
    costs: listLabels(listLossesOfAvailability(plan)),
    options: listLabels(listBestOptions(plan)),
  };
}

/** Returns the data for the section "Gain and cost" of MIGRATION.md. */
export function buildGainAndCostSection(plan: Plan) {
  const listTexts = (points: readonly Point[]) => points.map(({ text }) => text);
  const abilities = listNewAbilities(plan);
  const options = listBestOptions(plan);
  return {
    subject: plan.nodes.length === 2 ? 'pair' : 'cluster',
    gainsLittle: abilities.length === 0,
    risksData: plan.cluster.fencing === 'none' && movesData(plan),
    // The files of notify scripts may not have been given, and such scripts often mount a disk or promote a database.
    mayMoveData:
      plan.cluster.fencing === 'none' &&
      !movesData(plan) &&
      getResourceLookupTables(plan).notifiers.length > 0,
    hasAllNotifyFiles: plan.hasAllNotifyFiles === true,
    hasUnknownNodes: plan.nodes.some(({ file }) => file === undefined),
    faultCount: (plan.faults ?? []).length,
    hasOneFault: plan.faults?.length === 1,
    abilities: listTexts(abilities),
    smallGains: listTexts(listSmallGains(plan)),
    losses: listTexts(listLossesOfAvailability(plan)),
    work: listTexts(listCostsOfOperation(plan)),
    options: listTexts(options),
    hasTwoOptions: options.length > 1,
  };
}

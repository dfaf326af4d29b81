import { getResourceLookupTables } from '../../../plan/contents.ts';
import type { Plan } from '../../../plan/plan.ts';
import { escapeToSingleLine } from '../../../shell/quote-text.ts';
import { introduceAdvice, readAdvice } from './advice-text.ts';
import { describeLossesWithRemedy, listCostsOfOperation, listLossesOfAvailability } from './costs.ts';
import { listNewAbilities, listSmallGains } from './gains.ts';
import { listBestOptions } from './options.ts';
import type { Point } from './point.ts';
import { riskKinds } from './risk-kinds.ts';
import { isAboutData, listRisks } from './risks.ts';
import { findCheckOfPrimary, hasUnreadNotifyScripts, movesData, mustStay } from './situation.ts';
import {
  adviseHowToProtectData,
  announceStopOfMigration,
  chooseFirstStep,
  judgePlan,
  judgeRisks,
  listOpenRisks,
} from './verdict.ts';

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

/** Returns the data for the verdict in MIGRATION.md, and for the small gains and costs in RUNBOOK.md. */
export function buildGainAndCostSection(plan: Plan) {
  const listTexts = (points: readonly Point[]) => points.map(({ text }) => text);
  const abilities = listNewAbilities(plan);
  const losses = listLossesOfAvailability(plan);
  const advice = readAdvice(plan);
  // The verdict already has the advised options, with their command.
  const options = listBestOptions(plan).filter(
    ({ option }) => !(option && advice?.options.includes(option[0])),
  );
  const risks = listRisks(plan);
  const openRisks = listOpenRisks(plan);
  const checkOfPrimary = findCheckOfPrimary(plan);
  return {
    subject: plan.nodes.length === 2 ? 'pair' : 'cluster',
    verdict: capitalize(judgeRisks(openRisks)?.text ?? ''),
    stop: announceStopOfMigration(plan).join(''),
    provisional: judgePlan(plan).provisional ?? '',
    risks: risks.map(({ kind, text, code = '', finding, accepted }) => ({
      title: capitalize(riskKinds[kind].phrase),
      text,
      code,
      ownCode: finding?.code ?? '',
      isAccepted: accepted !== undefined,
    })),
    advice: advice
      ? {
          introduction: introduceAdvice(advice),
          command: escapeToSingleLine(advice.command),
        }
      : null,
    mustStay: mustStay(plan),
    gainsLittle: abilities.length === 0,
    // Advice to stay with Keepalived would be wrong where the data is at risk with Keepalived too.
    mayStay: !openRisks.some(isAboutData),
    movesAsKeepalived: risks.length === 0,
    hasDeviations: (plan.warnings ?? []).some(
      ({ code, isExisting }) => !isExisting && deviationCodes.test(code),
    ),
    checkOfPrimary: checkOfPrimary ?? '',
    // The files of notify scripts may not have been given, and such scripts often mount a disk or promote a database.
    mayMoveData:
      !movesData(plan) &&
      !risks.some(isAboutData) &&
      getResourceLookupTables(plan).notifiers.length > 0 &&
      (plan.cluster.fencing === 'none' || hasUnreadNotifyScripts(plan)),
    isFenced: plan.cluster.fencing !== 'none',
    hasAllNotifyFiles: plan.hasAllNotifyFiles === true,
    firstStep: chooseFirstStep(plan) ?? '',
    // A risk with a code already has its task among the warnings.
    stepForData:
      adviseHowToProtectData(
        plan,
        openRisks.find((risk) => isAboutData(risk) && !risk.code),
      ) ?? '',
    abilities: listTexts(abilities),
    /** True if the verdict says which nodes held the VIPs with Keepalived when they lost contact. */
    comparesPartition: !mustStay(plan) && abilities.some(({ kind }) => kind === 'quorum'),
    smallGains: listTexts(listSmallGains(plan)),
    losses: describeLossesWithRemedy(plan),
    /** False if a single node starts as with Keepalived, or if the costs already say how many votes it needs. */
    explainsSingleStart:
      (plan.cluster.quorumPolicy !== 'ignore' || plan.cluster.fencing !== 'none') &&
      (mustStay(plan) || !losses.some(({ kind }) => kind === 'needs-majority')),
    work: listTexts(listCostsOfOperation(plan)),
    options: listTexts(options),
    hasTwoOptions: options.length > 1,
  };
}

/** The warnings of the mapping to Pacemaker and about equal priorities and Corosync's links, except KP303, which is no change from Keepalived. */
const deviationCodes = /^KP(?:205|224|3(?!03|85)\d\d|42[01])$/;

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

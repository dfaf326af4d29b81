import { renderReportAndRunbook } from '../../../src/emit/report/report.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { samplePlans } from '../sample-plans.ts';

export const getSamplePlan = (name: string) => samplePlans[name] as Plan;
export const renderReportText = (plan: Plan) => renderReportAndRunbook(plan).report.text;
export const renderRunbookText = (plan: Plan): string => renderReportAndRunbook(plan).runbook.text;
export const pair = getSamplePlan('pair');

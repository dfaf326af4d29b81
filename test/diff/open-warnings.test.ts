import { describe, expect, it } from 'vitest';
import { compareOldAndNewOutputDirectory } from '../../src/diff/compare-trees.ts';
import { listOpenWarnings, renderOpenWarnings } from '../../src/diff/open-warnings.ts';
import { renderRecursiveDiffAsMarkdown } from '../../src/diff/render-trees.ts';
import type { Plan, PlanWarning } from '../../src/plan/plan.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

async function translatePair(priority: number, lines = '', blocks = ''): Promise<Plan> {
  write({
    'a.conf': buildSampleKeepalivedConf(priority, lines) + blocks,
    'b.conf': buildSampleKeepalivedConf(100, lines) + blocks,
  });
  return JSON.parse((await kp2pcm(['--emit', 'plan', 'a.conf', 'b.conf'])).stdout);
}

function renderComment(plan: Plan, earlier?: Plan, texts = false): string {
  const cluster = compareOldAndNewOutputDirectory({
    directory: 'out',
    before: earlier && { plan: earlier, artefacts: [] },
    after: { plan, artefacts: [] },
  });
  return renderRecursiveDiffAsMarkdown({ clusters: cluster ? [cluster] : [], unchanged: [] }, { texts });
}

const lostFailover = 'notify_fault "/bin/systemctl disable --now keepalived"\n';
const createWarning = (code: string, summary: string): PlanWarning => ({
  code,
  summary,
  detail: `About ${summary}.`,
  from: [],
});

describe('the comment on a new cluster', () => {
  it('with --texts explains each open warning and each command, and lists no accepted warning as open', async () => {
    write({ 'kp2pcm.yaml': 'accepted: [{message: KP303, reason: No data.}]\n' });
    const plan = await translatePair(100, lostFailover);
    expect(renderComment(plan)).toMatch(/\(KP205.*\n(?! )/);
    const [, section] = renderComment(plan, undefined, true).split('Open warnings');
    for (const code of ['KP205', 'KP382']) expect(section).toMatch(new RegExp(`\\(${code}.*\n  - \\w`));
    expect(section).not.toContain('KP303');
    for (const { why } of plan.commands) expect(section).toContain(`\n# ${why}\n+ pcs `);
  });

  it('names load balancing, which no pcs command shows', async () => {
    const server =
      'virtual_server 192.0.2.50 80 {\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\n}\n}\n';
    expect(renderComment(await translatePair(150, '', server))).toContain(
      'Load balancing (LVS) on a and b: virtual_server 192.0.2.50 80 with 1 real server. Keepalived keeps running',
    );
  });
});

describe('the comment on a later change', () => {
  it('has the open warnings, but no verdict and no advice', async () => {
    const comment = renderComment(await translatePair(100), await translatePair(150));
    expect(comment).toMatch(/- New warning: .*KP205.*- Warning: .*KP303/s);
    expect(comment).not.toMatch(/verdict|gains almost|worth it/i);
  });

  it('has the verdict when a risk appears, and afterwards only the risk', async () => {
    const risky = await translatePair(150, lostFailover);
    expect(renderComment(risky, await translatePair(150))).toContain('**Verdict: do not migrate yet');
    const later = renderComment(await translatePair(160, lostFailover), risky);
    expect(later).toContain('**A risk is still open.**\n\n- Risk (KP382)');
    expect(later).not.toContain('do not migrate');
  });
});

it('a warning with another text is new, unless another release may have reworded it', () => {
  const [before, after] = ['old', 'new'].map(
    (text) => ({ warnings: [createWarning('KP101', text)] }) as unknown as Plan,
  ) as [Plan, Plan];
  expect(
    [false, true].map((mayBeReworded) => listOpenWarnings(after, before, mayBeReworded)[0]?.isNew),
  ).toEqual([true, false]);
});

it('too many warnings lose their explanations first, and never their codes', () => {
  const warnings = Array.from({ length: 100 }, (_, index) =>
    createWarning(index < 99 ? 'KP101' : 'KP382', `line ${index}`),
  );
  expect(renderOpenWarnings(warnings, 3500)).toMatch(/line 98 \(KP101\)\.\n- Warning: line 99/);
  const shortest = renderOpenWarnings(warnings, 500);
  expect(shortest).toContain('99 × KP101, 1 × KP382');
  expect(shortest.length).toBeLessThan(520);
});

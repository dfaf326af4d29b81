import { join } from 'node:path';
import { translateAndDeferAdvice } from '../../src/pipeline/run-stages.ts';
import { corpusCases, corpusFolder } from '../corpus.ts';
import { listSettingDifferences } from '../emit/script-parts/setting-differences.ts';
import { describePlacement, listNamesOfWeightedChecks } from '../placement.ts';

// Translates each file of each pair in KP2PCM_CORPUS alone, and compares the placement with the plan from both files.
// The exit code is 1 if a wrong plan passes the comparison of preflight.

const results = corpusCases
  .filter(({ files }) => files.length === 2)
  .flatMap(({ name, files, input }) => {
    const [truth] = translateAndDeferAdvice(input);
    if (!truth.plan) return [];
    const checks = listNamesOfWeightedChecks(truth);
    const trueNames = input.nodes.map((node) => node.name);
    return input.nodes.map(({ path }, place) => {
      const [alone] = translateAndDeferAdvice({ ...input, nodes: [{ name: 'node1', path, named: false }] });
      const { plan } = alone;
      const names = place === 0 ? ['node1', 'node2'] : ['node2', 'node1'];
      const agrees = (failing: readonly string[]): boolean =>
        describePlacement(alone, names, failing) === describePlacement(truth, trueNames, failing);
      const differences = names.flatMap((node, at) =>
        plan ? listSettingDifferences(plan, node, join(corpusFolder ?? '', files[at] ?? '')) : 'no plan',
      );
      const [isRight, passes] = [agrees(checks), differences.length === 0];
      const asks = plan?.unknownAboutPeers !== undefined;
      if (!isRight || !passes)
        console.log(
          `${name} ${path}: ${isRight ? 'right' : 'wrong'}${asks ? ', asks' : ''}, ${differences[0] ?? 'passes'}`,
        );
      const warns = !asks && plan?.assumesHigherPeer === true;
      return { place, isRightIfHealthy: agrees([]), isRight, passes, asks, warns };
    });
  });

const counts: Record<string, (result: (typeof results)[number]) => boolean> = {
  Files: () => true,
  'Right while all checks succeed': ({ isRightIfHealthy }) => isRightIfHealthy,
  'Right after any failure of checks': ({ isRight }) => isRight,
  'Right, and passes preflight': ({ isRight, passes }) => isRight && passes,
  'Right, but the terminal asks for the other file': ({ isRight, asks }) => isRight && asks,
  'Wrong, and the terminal asks for the other file': ({ isRight, asks }) => !isRight && asks,
  'Wrong, and the terminal asks to compare the priorities': ({ isRight, warns }) => !isRight && warns,
  'Wrong, but passes preflight': ({ isRight, passes }) => !isRight && passes,
};
for (const [label, applies] of Object.entries(counts))
  console.log(
    label,
    ...[0, 1].map((place) => results.filter((one) => one.place === place && applies(one)).length),
  );
process.exitCode = results.length === 0 || results.some(({ isRight, passes }) => !isRight && passes) ? 1 : 0;

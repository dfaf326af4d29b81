import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** These files are short, but run whole scripts, pcs or a linter many times, try many inputs, or wait for long. */
const slowFiles: readonly RegExp[] = [
  /\/test\/tools\/(?:faults|fuzz)\//,
  /\/test\/emit\/(?:plan-chains\/|targets\/replay\.|stubbed\/stub-interrupted\.)/,
  /\/test\/emit\/script-text\/scripts\.real\./,
  /\/test\/(?:laws|verify)\/(?:corpus|fixtures|random-clusters)\./,
  /\/test\/(?:daemon\/(?:compare|election\/election)|cli\/executable|typed-python)\./,
  /\/test\/(?:nodes\/checker\.real|emit\/replication\/followed|agents\/texts)\./,
];

const isSlow = ({ moduleId }: TestSpecification): boolean =>
  slowFiles.some((pattern) => pattern.test(moduleId));

/**
 * After `npm ci`, Vitest knows no durations and starts the largest files first. A short file with slow tests would then
 * run alone at the end, and leave the other cores idle.
 */
export class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    // The files of a project stay together, because they share their workers.
    return [...new Set(sorted.map(({ project }) => project))].flatMap((project) =>
      sorted
        .filter((file) => file.project === project)
        .sort((one, other) => Number(isSlow(other)) - Number(isSlow(one))),
    );
  }
}

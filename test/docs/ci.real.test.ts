import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { thisBuild } from '../../src/emit/build-identity.ts';
import { runsEverything } from '../all-inputs.ts';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { requireTool } from '../require-tool.ts';
import { type MockCommentApi, mockApiToken, startMockCommentApi } from './comment-service.ts';

// These tests run the CI examples of docs/guide/ci.md unchanged, with the real npm, git and curl. The test repository holds
// three clusters. Only the API for pull request comments is mocked.

const root = fileURLToPath(new URL('../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-ci-'));
const work = join(folder, 'work');
const recipes = [...readFileSync(`${root}docs/guide/ci.md`, 'utf8').matchAll(/^```yaml\n([\s\S]*?)^```$/gm)];
const [acceptance, github, gitlab, preCommit] = recipes.map(([, text = '']) => parse(text));
const otherChecksum = 'aaaaaaaaaaaa';

interface Run {
  readonly status: number;
  readonly output: string;
}

/** Runs a shell script in the test repository, in the same way as a CI service runs a step. */
function runCiScript(script: string, variables: Readonly<Record<string, string>> = {}): Promise<Run> {
  const env = { ...process.env, no_proxy: '127.0.0.1', npm_config_offline: 'true', ...variables };
  return new Promise((resolve) => {
    execFile('bash', ['-eo', 'pipefail', '-c', script], { cwd: work, env }, (error, stdout, stderr) =>
      resolve({ status: error ? Number(error.code) : 0, output: stdout + stderr }),
    );
  });
}

/** Runs shell commands as the author of a pull request would, and expects success. `kp2pcm` is the current build. */
async function runAsPullRequestAuthor(script: string): Promise<void> {
  const result = await runCiScript(`kp2pcm() { ${folder}/current/package/dist/kp2pcm.cjs "$@"; }\n${script}`);
  expect(result).toMatchObject({ status: 0 });
}

async function commitToPullRequest(commands: string): Promise<void> {
  await runAsPullRequestAuthor(
    `git checkout -q change; ${commands}; git add -A; git commit -qm change --allow-empty`,
  );
}

async function openPullRequest(kind: 'github' | 'gitlab'): Promise<MockCommentApi> {
  await runAsPullRequestAuthor('git checkout -q -f -B change main; git clean -qfd');
  const service = await startMockCommentApi(kind);
  onTestFinished(service.close);
  return service;
}

/** Runs all steps of the example GitHub workflow on the pull request's merge commit, and returns their exit codes. */
async function runGithubJob({ url }: MockCommentApi): Promise<number[]> {
  await runAsPullRequestAuthor('git checkout -q --detach main; git merge -q --no-ff -m merge change');
  const temporary = mkdtempSync(join(folder, 'runner-'));
  const pathFile = join(temporary, 'path');
  writeFileSync(pathFile, '');
  const statuses: number[] = [];
  for (const step of github.jobs.migration.steps.filter(({ run: script }: { run?: string }) => script)) {
    const { status } = await runCiScript(step.run, {
      PATH: [...readFileSync(pathFile, 'utf8').split('\n').filter(Boolean), process.env['PATH']].join(':'),
      RUNNER_TEMP: temporary,
      GITHUB_PATH: pathFile,
      GITHUB_STEP_SUMMARY: join(temporary, 'summary'),
      GITHUB_API_URL: url,
      GITHUB_REPOSITORY: 'ops/clusters',
      ...(step.env && { TOKEN: mockApiToken, PULL_REQUEST: '7' }),
    });
    statuses.push(status);
  }
  expect(JSON.parse(readFileSync(join(work, 'kp2pcm.sarif'), 'utf8')).runs).toHaveLength(1);
  rmSync(join(work, 'kp2pcm.sarif'));
  return statuses;
}

/** Runs the example GitLab job. Every call uses the same checkout, like a runner that is reused between jobs. */
function runGitlabJob({ url }: MockCommentApi): Promise<Run> {
  return runCiScript(gitlab.migration.script.join('\n'), {
    CI_API_V4_URL: url,
    CI_PROJECT_ID: '3',
    CI_MERGE_REQUEST_IID: '7',
    CI_MERGE_REQUEST_DIFF_BASE_SHA: execFileSync('git', ['rev-parse', 'main'], {
      cwd: work,
      encoding: 'utf8',
    }).trim(),
    COMMENT_TOKEN: mockApiToken,
  });
}

/**
 * Builds two npm packages of kp2pcm, to test an upgrade. One is the current build. The other generates a rollback.sh
 * with one extra line of code.
 */
function buildNpmPackages(): void {
  const [current, other] = ['current', 'other'].map((name) => join(folder, name, 'package')) as [
    string,
    string,
  ];
  execFileSync(process.execPath, ['build/build.mjs', join(current, 'dist')], { cwd: root, stdio: 'pipe' });
  cpSync(`${root}package.json`, join(current, 'package.json'));
  cpSync(current, other, { recursive: true, filter: (path) => !path.endsWith('.cache') });
  const program = readFileSync(join(other, 'dist/program.cjs'), 'utf8');
  const changed = program
    .replaceAll(thisBuild.scriptCode, otherChecksum)
    .replaceAll('main "$@"\n', 'true\n$&');
  writeFileSync(join(other, 'dist/program.cjs'), changed);
  for (const name of ['current', 'other'])
    execFileSync('tar', ['-czf', `${name}.tgz`, '-C', name, 'package'], { cwd: folder });
}

const isReady = ['git', 'curl'].every(requireTool);
const raisePriority = "sed -i 's/priority 100/priority 200/' clusters/db/db2.conf";
const priorityEffect = 'VI_0 is now active on db2. Before the change, it was active on db1.';

describe.skipIf(!isReady)('the CI examples in docs/guide/ci.md:', () => {
  beforeAll(async () => {
    buildNpmPackages();
    for (const [cluster, name] of ['db', 'mail', 'web'].entries()) {
      mkdirSync(join(work, 'clusters', name), { recursive: true });
      writeFileSync(join(work, 'clusters', name, 'kp2pcm.yaml'), JSON.stringify(acceptance));
      for (const [index, priority] of [150, 100].entries())
        writeFileSync(
          join(work, 'clusters', name, `${name}${index + 1}.conf`),
          buildExampleKeepalivedConf({ cluster, priority }).replace(
            '/usr/local/bin/check-0.sh',
            '/bin/pidof app',
          ),
        );
    }
    // Run kp2pcm from the repository root for one cluster, and from the cluster's directory for the other two. The CI
    // examples must work with both kinds of relative path.
    await runAsPullRequestAuthor(`git init -q -b main; git config user.email a@example.org; git config user.name a
      mkdir tools; cp ../current.tgz tools/kp2pcm.tgz
      kp2pcm -o clusters/web/migration clusters/web/*.conf
      for name in db mail; do (cd clusters/$name; kp2pcm -o migration ./*.conf); done
      git add -A; git commit -qm start`);
  }, 300_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  test('the GitHub job fails and comments if the output directory is outdated, and updates its comment after the next push', async () => {
    const service = await openPullRequest('github');
    await commitToPullRequest(raisePriority);
    expect(await runGithubJob(service)).toEqual([0, 1, 0, 0, 0]);
    expect(service.comments[1]?.body).toContain(
      '1 of 3 clusters has changes. 1 output directory is not up to date.',
    );
    expect(service.comments[1]?.body).toContain(priorityEffect);
    await commitToPullRequest('kp2pcm regenerate');
    expect(await runGithubJob(service)).toEqual([0, 0, 0, 0, 0]);
    const [other, kp2pcmComment, ...more] = service.comments.map(({ body }) => body);
    expect([other, more]).toEqual(['Coverage is unchanged.', []]);
    expect(kp2pcmComment).toContain('#### Cluster db1-db2 (db1, db2) in clusters/db/migration');
    expect(kp2pcmComment).toContain(priorityEffect);
    expect(kp2pcmComment).not.toMatch(/up to date|out of date|mail|web/);
  });

  test.runIf(runsEverything)(
    'the GitLab job names a kp2pcm upgrade as the cause of a difference, and can run again on the same runner',
    async () => {
      const service = await openPullRequest('gitlab');
      await commitToPullRequest('true');
      expect([(await runGitlabJob(service)).status, service.comments.length]).toEqual([0, 1]);
      await commitToPullRequest('cp ../other.tgz tools/kp2pcm.tgz');
      const forgotten = await runGitlabJob(service);
      expect(forgotten.status).toBe(1);
      expect(forgotten.output).toContain(`and this is ${thisBuild.version} (script code ${otherChecksum})`);
      expect(forgotten.output).not.toContain('the configuration or an option has changed');
      await commitToPullRequest(`${folder}/other/package/dist/kp2pcm.cjs regenerate`);
      expect(await runGitlabJob(service)).toMatchObject({ status: 0 });
      const [, kp2pcmComment = '', ...more] = service.comments.map(({ body }) => body);
      expect(more).toEqual([]);
      expect(kp2pcmComment).toContain('3 of 3 clusters have changes.\n');
      expect(kp2pcmComment).toMatch(
        /#### For all these clusters\n\n- Another version of kp2pcm wrote the new files.*\n- Script code has changed in .*rollback\.sh/,
      );
      expect(kp2pcmComment.match(/Another version of kp2pcm|Script code has changed/g)).toHaveLength(2);
    },
  );

  test('both jobs fail on a shared disk without fencing, although it has no warning', async () => {
    const service = await openPullRequest('gitlab');
    await commitToPullRequest(`cd clusters/db
      echo 'services: {data: {follows: VI_0, filesystem: {device: /dev/sdb, directory: /srv, type: ext4}}}' > kp2pcm.yaml
      kp2pcm --fencing none --fail-on warning -o migration ./*.conf`);
    expect(await runGitlabJob(service)).toMatchObject({
      status: 1,
      output: expect.stringContaining('KP656'),
    });
    expect(service.comments[1]?.body).toContain('**Verdict: check before you migrate: data is at risk.**');
    const { run } = github.jobs.migration.steps.find(({ name = '' }) => name.startsWith('Check'));
    await runAsPullRequestAuthor(`status=0; ${run} || status=$?; [ $status = 1 ]`);
  });

  test.runIf(runsEverything)('the pre-commit hook fails until the directory is regenerated', async () => {
    const [{ entry }] = preCommit.repos[0].hooks;
    await runAsPullRequestAuthor(`git checkout -q -f -B change main; ${raisePriority}
      status=0; ${entry} || status=$?; [ $status = 1 ]
      kp2pcm regenerate; ${entry}`);
  });

  test('Git marks the library as generated, but not migrate.sh or MIGRATION.md', async () => {
    const { output } = await runCiScript(
      'cd clusters/db/migration; git check-attr linguist-generated kp2pcm-library.sh migrate.sh MIGRATION.md',
    );
    expect(output.match(/\w+$/gm)).toEqual(['set', 'unspecified', 'unspecified']);
  });
});

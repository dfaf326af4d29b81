import { expect, it } from 'vitest';
import { describeChangedFaults } from '../../src/diff/verdict-changes.ts';
import { addFactsFromSentences } from '../../src/earlier-releases/facts-in-sentences.ts';
import { arrangePreparation } from '../../src/emit/report/preparation.ts';
import { listAcceptedControls } from '../../src/plan/warnings.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const { plan } = planNodes(renderVrrpPair());

it('the titles of 1.0.0 give the kinds of the manual steps', () => {
  const manualSteps = [
    'Decide on fencing',
    'Decide whether the VIPs may fail back',
    'Decide whether the cluster should manage the NFS server',
    'Remove nginx from the notify scripts of VI_1',
    'Create db-clone in the cluster',
    'Carry over smtp_alert',
  ].map((title) => ({ title, instruction: '', when: 'before' as const, from: [] }));
  const steps = addFactsFromSentences({ ...plan, manualSteps }).manualSteps;
  expect(steps.map(({ kind }) => kind)).toEqual([
    'fencing',
    'failback',
    'nfs-server',
    'edit-notify-scripts',
    'create-resource',
    undefined,
  ]);
  expect(arrangePreparation(steps)).toMatchObject({ hasEditedScripts: true, missingClones: 'db-clone' });
});

it('the warnings of 1.0.0 give the accepted places that control Keepalived', () => {
  const warnings = [
    ['systemd stops Keepalived together with squid', 'See /etc/a.conf:2 on lb1, /etc/a.conf:3 on lb2.'],
    ['a job stops Keepalived in /etc/crontab', 'See /etc/crontab:7 on lb1 and lb2.'],
  ].map(([summary = '', detail]) => ({ code: 'KP730', summary, detail, accepted: 'planned', from: [] }));
  expect(listAcceptedControls(addFactsFromSentences({ ...plan, warnings }))).toEqual([
    '/etc/a.conf:2=squid',
    '/etc/a.conf:3=squid',
    '/etc/crontab:7',
  ]);
});

it('the origin of a token of 1.0.0 shows that kp2pcm.yaml has set it', () => {
  const { origins } = plan.cluster;
  const token = { ...origins.token, why: 'as set in kp2pcm.yaml; Keepalived took up to 3.6 s' };
  const stored = { ...plan, cluster: { ...plan.cluster, origins: { ...origins, token } } };
  expect(addFactsFromSentences(stored).cluster.isTokenSet).toBe(true);
});

it('a misspelt check in a plan of 1.0.0 is no new problem for diff', () => {
  const addFault = (summary: string) => ({ ...plan, faults: [{ summary, detail: '', from: [] }] });
  const stored = addFactsFromSentences(addFault("healht is not defined; probably 'health' is meant"));
  expect(describeChangedFaults(stored, addFault("healht is not defined; did you mean 'health'?"))).toEqual(
    [],
  );
});

it('a plan that has the fields stays as it is', () => {
  expect(addFactsFromSentences(plan)).toEqual(plan);
});

import { describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { ArtefactName } from '../../../src/emit/output-files.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { planNodes, translateNodes, translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ownAddressProgram } from '../script-parts/own-address-program.ts';
import { plainPlans, plainTranslations } from './plain-plans.ts';

const plain: TranslateOptions = { agents: 'standard', plain: true };
const pair = planNodes(renderVrrpPair(), plain).plan;
const fromOneFile = translateSingleFile(renderVrrpPair().lb1, plain).plan as Plan;

const artefactsByPlan = new Map<Plan, ReturnType<typeof emitArtefacts>>();

function getGeneratedFileText(plan: Plan, name: ArtefactName): string {
  const artefacts = artefactsByPlan.get(plan) ?? emitArtefacts(plan);
  artefactsByPlan.set(plan, artefacts);
  return artefacts.find((artefact) => artefact.name === name)?.text ?? '';
}

const standaloneScriptsByPlan = new Map<Plan, string>();

function emitStandaloneMigrateScript(plan: Plan): string {
  const text = standaloneScriptsByPlan.get(plan) ?? emitArtefacts(plan, ['migrate.sh'])[0]?.text ?? '';
  standaloneScriptsByPlan.set(plan, text);
  return text;
}

const splitIntoLines = (text: string) => text.trimEnd().split('\n');

describe.each([
  ['two files', pair],
  ['one file', fromOneFile],
])('the plain scripts of a pair with one VIP, from %s,', (_, plan) => {
  it('have no line of more than 120 characters', () => {
    const scripts = emitArtefacts(plan).filter(({ executable }) => executable);
    const lines = [emitStandaloneMigrateScript(plan), ...scripts.map(({ text }) => text)].flatMap(
      splitIntoLines,
    );
    expect(lines.filter((line) => line.length > 120)).toEqual([]);
  });

  it('write the same rollback.sh from standard output, before the cluster is created', () => {
    const script = emitStandaloneMigrateScript(plan);
    expect(script).toMatch(/^print_rollback_script >.*\n.*\nmv .*\/rollback\.sh"\n[\s\S]*^echo "3\. Create/m);
    expect(script).toContain(
      `<<'END_OF_ROLLBACK'\n${getGeneratedFileText(plan, 'rollback.sh')}END_OF_ROLLBACK\n`,
    );
  });
});

describe('the plain scripts of every fixture', () => {
  it('exist for most fixtures, and KP520 refuses the others', () => {
    expect(plainPlans.length).toBeGreaterThan(plainTranslations.length * 0.7);
    const refusals = plainTranslations.flatMap(({ plan, diagnostics }) => (plan ? [] : diagnostics));
    expect(new Set(refusals.map(({ code }) => code))).toEqual(new Set(['KP520']));
  });

  it('have a comment for each pcs command', () => {
    const uncommented = plainPlans.flatMap(({ plan }) => {
      const lines = splitIntoLines(
        getGeneratedFileText(plan, 'migrate.sh').split('\n# === Appendix')[0] ?? '',
      );
      const isCommented = (index: number) =>
        lines[index]?.includes(' # ') || lines[index - 1]?.startsWith('# ');
      return lines.filter((line, index) => line.startsWith('pcs ') && !isCommented(index));
    });
    expect(uncommented).toEqual([]);
  });

  it.each(['migrate.sh', 'check.sh', 'rollback.sh'] as const)(
    'begin with the steps in %s, and have the functions in appendices',
    (name) => {
      for (const { plan } of plainPlans) {
        const text =
          name === 'migrate.sh' ? emitStandaloneMigrateScript(plan) : emitArtefacts(plan, [name])[0]?.text;
        const [steps = '', ...appendices] = (text ?? '').split('\n# === Appendix ');
        expect(steps).toMatch(/^echo "1\. .*^echo "5\. .*^\} # The steps end here\.\n$/ms);
        expect(steps.match(/^\w+(?=\(\) \{(?: #.*)?$)/gm)).toEqual(['run_steps']);
        const announced = steps.split('\nset -euo')[0]?.match(/(?<=[Aa]ppendix )[A-D]\b/g) ?? [];
        expect(appendices.flatMap((text) => /^[A-D](?=: )/.exec(text) ?? [])).toEqual(announced);
      }
    },
  );

  it('contain no Python outside kp2pcm-own-address, and redefine no command', () => {
    const pattern = /^import |python3? -|^(?:pcs|ssh|systemctl|ip|cibadmin)\(\)/m;
    const offending = plainPlans.filter(({ plan }) =>
      pattern.test(emitStandaloneMigrateScript(plan).replace(ownAddressProgram, '')),
    );
    expect(offending.map(({ name }) => name)).toEqual([]);
  });

  it('have only VIPs whose start step 5 recognises by the id', () => {
    const ids = plainPlans.flatMap(({ plan }) =>
      getResourceLookupTables(plan).addresses.map(({ resource }) => resource),
    );
    expect(ids.filter((id) => !id.startsWith('vip-'))).toEqual([]);
  });

  it('have a report and a runbook that name no option and no step of the full scripts', () => {
    const pattern =
      /^.*(?:--(?:step|dry-run|drill|brief|without|install|accept-\w+|yes|\w+-cluster)\b|preflight|kp2pcm\/cluster).*/gm;
    const named = plainPlans.flatMap(
      ({ plan }) =>
        (getGeneratedFileText(plan, 'MIGRATION.md') + getGeneratedFileText(plan, 'RUNBOOK.md')).match(
          pattern,
        ) ?? [],
    );
    expect([...new Set(named)]).toEqual([]);
  });
});

describe('step 5 of the plain migrate.sh', () => {
  const [, pattern = ''] =
    /^! grep -E '(.*)' trial\.txt /m.exec(getGeneratedFileText(pair, 'migrate.sh')) ?? [];

  it.each([
    ['  * Move       vip-192.0.2.1     ( lb2 -> lb1 )', true],
    ['  * Stop       vip-192.0.2.1     ( lb1 )  due to node availability', true],
    ['  * Restart    vip-192.0.2.1     ( lb1 )  due to required web start', true],
    ['  * Start      vip-192.0.2.1     ( lb1 )', true],
    ['  * Start      notify-VI_1:0     ( lb1 )', false],
    ['      * Stopped: [ lb1 lb2 lb3 ]', false],
  ])('at the line "%s" of crm_simulate, stops: %s', (line, stops) => {
    expect(new RegExp(pattern).test(line)).toBe(stops);
  });
});

describe('--plain', () => {
  it('changes nothing in the plan but the key plain, and that option in the advised command', () => {
    const { plain: isPlain, ...rest } = JSON.parse(
      JSON.stringify(pair).replace('kp2pcm --plain ', 'kp2pcm '),
    );
    expect([isPlain, rest]).toEqual([true, planNodes(renderVrrpPair(), { agents: 'standard' }).plan]);
  });

  it('names the line of the VIP above the monitor of a second interface', () => {
    const addresses = ['192.0.2.1/24', '198.51.100.1/24 dev eth1'];
    const script = getGeneratedFileText(planNodes(renderVrrpPair({ addresses }), plain).plan, 'migrate.sh');
    expect(script).toMatch(/lb2\.conf:2\)\npcs -f new\.xml resource create interface-eth0 /);
    expect(script).toMatch(/lb2\.conf:7\)\npcs -f new\.xml resource create interface-eth1 /);
  });

  it('names the line of keepalived.conf above the command that comes from it', () => {
    expect(getGeneratedFileText(pair, 'migrate.sh')).toMatch(
      /\(lb1\.conf:6, lb2\.conf:6\)\npcs -f new\.xml resource create vip-/,
    );
  });

  it('names the cluster after the arguments if the node names are assumed', () => {
    expect(getGeneratedFileText(fromOneFile, 'migrate.sh')).toContain(
      'pcs cluster setup "$CLUSTER_NAME" "$NODE1"',
    );
    expect(getGeneratedFileText(pair, 'migrate.sh')).toContain('pcs cluster setup lb1-lb2 lb1');
  });

  it.each([
    ['migrate.sh', ['node_check_host', 'node_check_ipaddr2', 'node_call_agent_monitor']],
    ['check.sh', ['record_planned_command', 'report_missing_resources']],
  ] as const)('has the same checks in %s as the full scripts', (name, functions) => {
    const full = getGeneratedFileText(planNodes(renderVrrpPair()).plan, name);
    for (const defined of functions) {
      const [text = 'not defined'] = new RegExp(`^${defined}\\(\\).*?^\\}$`, 'ms').exec(full) ?? [];
      expect(getGeneratedFileText(pair, name)).toContain(text);
    }
  });

  it('checks in step 1 that IPaddr2 has the parameter nodad, if an IPv6 VIP needs it', () => {
    const { plan } = planNodes(renderVrrpPair({ addresses: ['2001:db8::1/64'] }), plain);
    expect(
      [plan, pair].map((one) => getGeneratedFileText(one, 'migrate.sh').includes('OCF_RESKEY_nodad')),
    ).toEqual([true, false]);
  });

  it.each([
    ['  * Online: [ lb-standby lb-maintenance ]', false],
    ['  * Node lb1: standby', true],
    ['  * Resource Group: VI_1 (unmanaged):', true],
    ['Failed Resource Actions:', true],
  ])('has a check.sh that takes "%s" for a problem: %s', (line, isProblem) => {
    const patterns = [...getGeneratedFileText(pair, 'check.sh').matchAll(/^bad_\w+='(.*)'$/gm)].map(
      ([, pattern]) => pattern,
    );
    expect(new RegExp(patterns.join('|')).test(line)).toBe(isProblem);
  });

  it.each([
    ['    * web\t(systemd:nginx):\t Stopped', true],
    ['    * vip-192.0.2.1\t(ocf:heartbeat:IPaddr2):\t Stopped', true],
    ['  * power\t(stonith:fence_ipmilan):\t Stopped', false],
    ['    * Stopped: [ lb1 ]', false],
  ])('has a check.sh that takes "%s" after a simulated failure for a problem: %s', (line, isProblem) => {
    const [, pattern = ''] =
      /grep -E '(.*)' <<<"\$result"/.exec(getGeneratedFileText(pair, 'check.sh')) ?? [];
    expect(new RegExp(pattern).test(line)).toBe(isProblem);
  });

  it('takes assumed node names as arguments', () => {
    expect(getGeneratedFileText(fromOneFile, 'migrate.sh')).toMatch(/^NODE1=\$1 #.*\nNODE2=\$2 #/m);
    expect(getGeneratedFileText(fromOneFile, 'RUNBOOK.md')).toContain('bash migrate.sh NODE1 NODE2');
  });

  const virtualServer =
    'virtual_server 192.0.2.1 80 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.9 80 {\n}\n}\n';
  it.each([
    ['192.0.2.1, which has use_vmac', { lines: 'use_vmac' }],
    ['a load balancer (virtual_server)', { before: virtualServer }],
    ['process_names', { before: 'global_defs {\nprocess_names\n}\n' }],
    ['vrrp_process_name', { before: 'global_defs {\nvrrp_process_name vrrp\n}\n' }],
    ['vrrp_startup_delay', { before: 'global_defs {\nvrrp_startup_delay 20\n}\n' }],
    [
      'a tracked file with init_file overwrite',
      { before: 'track_file up {\nfile /run/up\ninit_file 1 overwrite\n}\n', lines: 'track_file {\nup\n}' },
    ],
    [
      'a check that tests whether Keepalived is running',
      { before: 'vrrp_script up {\nscript "/usr/bin/pidof keepalived"\n}\n', lines: 'track_script {\nup\n}' },
    ],
    ['192.0.2.1 on lo', { addresses: ['192.0.2.1/32 dev lo'] }],
    ['a notify FIFO', { before: 'global_defs {\nvrrp_notify_fifo /run/fifo\n}\n' }],
    ['vip-192.0.2.1', { addresses: ['192.0.2.1/24 scope link'] }],
  ])('refuses %s, with the place and the way to the full scripts', (what, instance) => {
    const { plan, diagnostics } = translateNodes(renderVrrpPair(instance), plain);
    expect(plan).toBeUndefined();
    expect(diagnostics).toMatchObject([
      {
        code: 'KP520',
        summary: `--plain cannot migrate ${what}`,
        at: { file: 'lb1.conf' },
        help: expect.stringContaining('omit --plain'),
      },
    ]);
  });
});

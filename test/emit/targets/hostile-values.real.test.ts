import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { addParametersForNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import { isStoredUnchangedInCib } from '../../../src/mapping/carried-values.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseKeepalivedConf } from '../../keepalived/understand-text.ts';
import { translateNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { type ClusterContent, normaliseCib, normalisePlan } from './cib-content.ts';
import { anyText, buildFenceDevice, translateWithCompanion, yamlValueCases } from './hostile-companion.ts';
import { Machine } from './machine.ts';

const hasPrerequisites =
  ['pcs', 'cibadmin', 'crm_verify', 'python3'].every(requireTool) &&
  requireRoot('pcs must find the agent that a plan ships');

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-hostile-'));
const machine = new Machine(folder);
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
  expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
});

/**
 * Checks that every value of the plan reaches the CIB unchanged, both through the pcs commands and through cib.xml.
 * Resource operations are not compared, because they contain no text from the user.
 */
function expectValuesUnchangedInCib(plan: Plan): void {
  const expectedContent = removeResourceOperations(normalisePlan(plan));
  expect(removeResourceOperations(normaliseCib(machine.buildCibWithPcs(plan).cib))).toEqual(expectedContent);
  const { value: cib } = emitTarget(plan, 'cib.xml');
  expect(removeResourceOperations(normaliseCib(machine.verifyCibText(cib ?? '')))).toEqual(
    removeResourceOperations(normalisePlan(addParametersForNewerAgents(plan))),
  );
}

function removeResourceOperations({ resources, ...rest }: ClusterContent) {
  // Leave the operations out of the comparison, because pcs adds the default operations of each resource agent.
  return { ...rest, resources: resources.map((resource) => ({ ...(resource as object), operations: [] })) };
}

describe.skipIf(!hasPrerequisites)('an arbitrary text in kp2pcm.yaml', () => {
  it('is unchanged in the CIB that pcs builds, in cib.xml and in ha_cluster.yml', async () => {
    const texts = fc.array(anyText.filter(isStoredUnchangedInCib), {
      minLength: Object.keys(yamlValueCases).length,
      maxLength: Object.keys(yamlValueCases).length,
    });
    await fc.assert(
      fc.property(
        texts,
        fc.array(anyText.filter(isStoredUnchangedInCib), { minLength: 4, maxLength: 4 }),
        (list, more) => {
          const services = Object.values(yamlValueCases).map((place, index) =>
            place.buildService(list[index] ?? ''),
          );
          const devices = Object.fromEntries(
            more.flatMap((text, index) => {
              const made = buildFenceDevice({ username: text }, text);
              const isTaken = translateWithCompanion({ fencing: { devices: { f: made } } })?.plan;
              return [[`f${index}`, isTaken ? made : buildFenceDevice({ username: text })]];
            }),
          );
          for (const [index, clusterServices] of groupServicesIntoClusters(services).entries()) {
            // Add the fence devices to the first cluster only, because pcs is slow to query fence agents.
            const fencing = index === 0 ? { devices } : 'none';
            const plan = translateWithCompanion({ fencing, services: clusterServices })?.plan;
            if (!plan) throw new Error('what is taken without devices is not taken with them');
            expectValuesUnchangedInCib(plan);
            expectValuesUnchangedForAnsible(plan);
          }
        },
      ),
      { numRuns: 1, endOnFailure: true },
    );
  }, 300_000);
});

/**
 * Distributes services of kp2pcm.yaml over several clusters, because some cannot share a cluster (two NFS servers, for
 * example). Each service goes into the first cluster that accepts it. A service that kp2pcm rejects even on its own is
 * left out.
 */
function groupServicesIntoClusters(services: readonly object[]): Record<string, object>[] {
  const serviceSets: Record<string, object>[] = [];
  const isAccepted = (clusterServices: Record<string, object>) =>
    translateWithCompanion({ fencing: 'none', services: clusterServices })?.plan !== undefined;
  for (const [index, service] of services.entries()) {
    const added = { [`s${index}`]: service };
    if (!isAccepted(added)) continue;
    const place = serviceSets.findIndex((record) => isAccepted({ ...record, ...added }));
    if (place < 0) serviceSets.push(added);
    else serviceSets[place] = { ...serviceSets[place], ...added };
  }
  return serviceSets;
}

/** Checks that PyYAML reads the plan's resource parameters unchanged from the Ansible variables in ha_cluster.yml. */
function expectValuesUnchangedForAnsible(plan: Plan): void {
  const { value = '' } = emitTarget(plan, 'ha_cluster.yml');
  const program = `import json, sys, yaml
yaml.SafeLoader.add_constructor('!unsafe', lambda loader, node: loader.construct_scalar(node))
json.dump(yaml.safe_load(sys.stdin.buffer.read().decode('utf-8')), sys.stdout)`;
  const variables = JSON.parse(
    execFileSync('/usr/bin/python3', ['-c', program], { input: value, encoding: 'utf8' }),
  );
  interface Read {
    readonly id: string;
    readonly instance_attrs?: readonly { readonly attrs: readonly { name: string; value: string }[] }[];
  }
  const attributesById = new Map(
    (variables.ha_cluster_resource_primitives as Read[]).map(({ id, instance_attrs: [set] = [] }) => [
      id,
      Object.fromEntries((set?.attrs ?? []).map(({ name, value: text }) => [name, text])),
    ]),
  );
  for (const resource of plan.resources)
    if (resource.kind === 'primitive') expect(attributesById.get(resource.id)).toEqual(resource.attributes);
}

/** Splits a resource parameter into words with `eval "set -- $parameter"`, as kp2pcm's resource agents do. */
function splitIntoShellWords(parameter: string | undefined): string[] {
  const program = 'NEWLINE="\n"; eval "set -- $1"; printf "%s\\0" "$@"';
  const output = execFileSync('/bin/sh', ['-c', program, 'sh', parameter ?? ''], { encoding: 'utf8' });
  return output.split('\0').slice(0, -1);
}

/**
 * Turns a leading `@@` of each word back into `@`. In a parameter of the notify agent, a literal `@` is doubled,
 * because `@NODE` starts the command for one node.
 */
const unescapeLeadingAtSigns = (words: readonly string[]) => words.map((word) => word.replace(/^@@/, '@'));

describe.skipIf(!hasPrerequisites)('an arbitrary text in keepalived.conf', () => {
  // Generate texts that can appear between double quotes in keepalived.conf. Other tests check that kp2pcm parses such
  // texts as Keepalived does.
  const quotableText = anyText.map((text) => text.replace(/["\r\n\0]/g, ''));
  const buildConfigurationWithTexts = (texts: readonly string[]) => {
    const [a = '', b = '', c = '', d = '', e = '', f = ''] = texts;
    return `global_defs {
router_id "${a}"
notification_email {
admin@example.com
"${b}"
}
notification_email_from "${c}"
smtp_server 192.0.2.25
smtp_helo_name "${d}"
vrrp_notify_fifo "/run/${e}"
vrrp_notify_fifo_script "/bin/x ${f}"
}
vrrp_script chk {
script "/bin/x ${a}"
user root
}
track_file tf {
file "/run/${b}"
}
vrrp_track_process tp {
process "/bin/x ${c}"
full_command
}
vrrp_instance VI_1 {
interface eth0
virtual_router_id 5
smtp_alert
virtual_ipaddress {
192.0.2.5/24
192.0.2.6/32 scope link label "${a}"
}
track_script {
chk weight 2
}
track_file {
tf
}
track_process {
tp
}
virtual_routes {
192.0.2.128/25 dev eth0 table "${d}" proto "${e}"
}
virtual_rules {
from 192.0.2.0/24 table "${f}" iif "${a}"
}
notify_master "/bin/x ${d}" root
notify_backup "/bin/x ${e}" "u${f}"
notify "/bin/x ${f} @lb2 ${a}"
}
`;
  };

  it('reaches the resource parameters as Keepalived parses it, through pcs and through cib.xml', async () => {
    await fc.assert(
      fc.property(fc.array(quotableText, { minLength: 6, maxLength: 6 }), (texts) => {
        const text = buildConfigurationWithTexts(texts);
        const { plan } = translateNodes({ lb1: text, lb2: text });
        // If kp2pcm rejects this configuration, there is no plan to check, so let fast-check generate other texts.
        fc.pre(plan !== undefined);
        expectValuesUnchangedInCib(plan);
        const { scripts, trackFiles, trackProcesses, instances, globals } = parseKeepalivedConf(text).value;
        const getResourceAttributes = (id: string): Readonly<Record<string, string>> | undefined => {
          const found = plan.resources.find((resource) => resource.id === id);
          return found?.kind === 'primitive' ? found.attributes : undefined;
        };
        const check = getResourceAttributes('check-chk');
        if (check) expect(splitIntoShellWords(check['command'])).toEqual(scripts[0]?.argv);
        const file = getResourceAttributes('file-tf');
        if (file) expect(splitIntoShellWords(file['file'])).toEqual([trackFiles[0]?.path]);
        const process = getResourceAttributes('process-tp');
        if (process) expect(splitIntoShellWords(process['process'])).toEqual(trackProcesses[0]?.argv);
        for (const { event, argv } of instances[0]?.notifyScripts ?? []) {
          const parameter = event === 'any' ? 'notify' : `notify_${event}`;
          expect(
            unescapeLeadingAtSigns(splitIntoShellWords(getResourceAttributes('notify-VI_1')?.[parameter])),
          ).toEqual(argv);
        }
        const fifo = plan.resources.find(
          (resource) => resource.kind === 'primitive' && resource.agent === 'ocf:kp2pcm:fifo',
        );
        if (fifo?.kind === 'primitive')
          expect(splitIntoShellWords(fifo.attributes['path'])).toEqual([globals.vrrpNotifyFifo.path]);
      }),
      { numRuns: 1, endOnFailure: true },
    );
  }, 600_000);
});

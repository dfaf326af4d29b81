import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { quoteText } from '../../../src/shell/quote-text.ts';
import {
  renderNodes,
  translateCluster,
  withQuorumDevice,
  withWatchdog,
} from '../../verify/protected-clusters.ts';
import { parseVariablesForShell } from './ansible-variables.ts';
import { roleVariablesSchema } from './ha-cluster-role.ts';
import { renderTarget } from './written-plans.ts';

const { plan } = translateCluster(renderNodes(2), withWatchdog);
const findCommand = (start: string) =>
  plan.commands.find(({ argv }) => argv.join(' ').startsWith(start))?.argv ?? [];
const [addDevice, enableSbd] = [findCommand('pcs quorum device add'), findCommand('pcs stonith sbd enable')];

describe.each(['configure.sh', 'cib.xml', 'configure.crm'] as const)('%s', (name) => {
  const [deviceStep, sbdStep] =
    name === 'configure.crm'
      ? ['crm cluster init qdevice -\\-qnetd-hostname qnetd -y', "crm cluster run 'systemctl enable sbd'"]
      : [
          addDevice.map(quoteText).join(' '),
          enableSbd
            .map(quoteText)
            .join(' ')
            .replaceAll('--', name === 'cib.xml' ? '-\\-' : '--'),
        ];

  it('gives the command for the quorum device, then the one for sbd, and then sets stonith-watchdog-timeout', () => {
    const text = renderTarget(plan, name);
    const positions = [deviceStep, 'PACEMAKER SHUTS', sbdStep].map((part) => text.indexOf(part));
    expect(positions.every((position) => position > 0)).toBe(true);
    expect(positions).toEqual([...positions].sort((a, b) => a - b));
    expect(text.search(/stonith-watchdog-timeout(?:=|" value)/)).toBeGreaterThan(Math.max(...positions));
  });

  it('mentions a quorum device or sbd only if the plan has one', () => {
    const withDevice = renderTarget(translateCluster(renderNodes(2), withQuorumDevice).plan, name);
    expect(withDevice).toContain('QUORUM DEVICE FIRST');
    expect(withDevice).not.toContain('sbd');
    expect(renderTarget(translateCluster(renderNodes(2)).plan, name)).not.toContain('QUORUM DEVICE');
  });
});

it.each(['configure.sh', 'cib.xml', 'configure.crm', 'ha_cluster.yml'] as const)(
  '%s gives the drop-ins for the start timeout of sbd, its driver and the order at a shutdown',
  (name) => {
    const text = renderTarget(plan, name);
    expect(Number(text.match(/TimeoutStartSec=(\d+)/)?.[1])).toBe(
      (plan.cluster.watchdog?.startDelayS ?? 0) + 90,
    );
    expect(text).toContain(' ExecStartPre=-/sbin/modprobe DRIVER\n');
    expect(text).toContain(' Before=pacemaker.service\n');
  },
);

it('configure.sh invites to paste it only if it has no test that must stop it', () => {
  const listAdvice = (text: string) => text.replaceAll(/\n# +/g, ' ').match(/(?:not )?paste/gi);
  expect(listAdvice(renderTarget(plan, 'configure.sh'))).toEqual(['not paste']);
  expect(listAdvice(renderTarget(translateCluster(renderNodes(2)).plan, 'configure.sh'))).toEqual(['Paste']);
});

it('configure.crm gives the settings of the quorum device and sbd without pcs, which SLES lacks', () => {
  const text = renderTarget(plan, 'configure.crm');
  expect(text).not.toMatch(/\bpcs\b/);
  for (const word of addDevice.filter((one) => /^(?!host=)\w+=/.test(one)))
    expect(text).toContain(` ${word.replace('=', ': ')}\n`);
  for (const word of enableSbd.filter((one) => one.startsWith('SBD_'))) expect(text).toContain(` ${word}\n`);
});

it('ha_cluster.yml has the same options for the quorum device and sbd as the pcs commands of the plan', () => {
  type Pairs = readonly { readonly name: string; readonly value: string }[];
  const variables = parseVariablesForShell(renderTarget(plan, 'ha_cluster.yml'), 'pcs');
  const validate = new Ajv2020({ allErrors: true, strict: true }).compile(roleVariablesSchema);
  validate(variables);
  expect(validate.errors ?? []).toEqual([]);
  const { ha_cluster_quorum, ha_cluster_sbd_enabled, ha_cluster_sbd_options } = variables as unknown as {
    ha_cluster_quorum: { device: Record<`${'generic' | 'model' | 'heuristics'}_options`, Pairs> };
    ha_cluster_sbd_enabled: boolean;
    ha_cluster_sbd_options: Pairs;
  };
  const { generic_options, model_options, heuristics_options } = ha_cluster_quorum.device;
  const format = (pairs: Pairs) => pairs.map(({ name, value }) => `${name}=${value}`);
  expect(addDevice.slice(4)).toEqual([
    ...format(generic_options),
    ...['model', 'net', ...format(model_options)],
    ...['heuristics', ...format(heuristics_options)],
  ]);
  expect(ha_cluster_sbd_enabled).toBe(true);
  expect(format(ha_cluster_sbd_options)).toEqual(
    expect.arrayContaining([
      `watchdog-timeout=${plan.cluster.watchdog?.timeoutS}`,
      `delay-start=${plan.cluster.watchdog?.startDelayS}`,
    ]),
  );
});

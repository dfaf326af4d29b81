import { describe, expect, test } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { describeQuorumDevice } from '../../src/emit/report/quorum-device.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';

const instance = (id: number, priority: number, vips = [`192.0.2.${id}`], more = '') =>
  `vrrp_instance VI_${id} {\n interface eth0\n virtual_router_id ${id}\n priority ${priority}\n ${more}\n virtual_ipaddress {\n${vips.join('\n')}\n }\n}\n`;

const pair = {
  lb1: instance(10, 150, undefined, 'unicast_src_ip 192.0.2.1\n unicast_peer {\n 192.0.2.2\n }'),
  lb2: instance(10, 100, undefined, 'unicast_src_ip 192.0.2.2\n unicast_peer {\n 192.0.2.1\n }'),
};

const translate = (options: TranslateOptions, texts: Readonly<Record<string, string>> = pair) =>
  translateNodes(texts, { agents: 'standard', ...options });
const listErrors = (...given: Parameters<typeof translate>) =>
  translate(...given).diagnostics.flatMap(({ severity, code }) => (severity === 'error' ? code : []));
const planDevice = (texts: Readonly<Record<string, string>>) =>
  translate({ quorumDevice: 'witness' }, texts).plan?.cluster.quorumDevice;

function readYaml(text: string): TranslateOptions {
  const { value } = readCompanion(text, 'kp2pcm.yaml');
  if (!value) throw new Error(`not valid: ${text}`);
  return { companion: value };
}

describe('a plan with a quorum device', () => {
  test('registers the cluster with the device, and stops the VIPs without quorum', () => {
    const { plan } = translate({ quorumDevice: 'witness' });
    expect(plan?.properties).toContainEqual(
      expect.objectContaining({ name: 'no-quorum-policy', value: 'stop' }),
    );
    expect(plan?.commands.slice(2, 4).map(({ argv }) => argv.join(' '))).toEqual([
      'pcs host auth witness -u hacluster',
      `pcs quorum device add timeout=1250 sync_timeout=4000 model net host=witness algorithm=ffsplit tie_breaker=highest heuristics mode=sync exec_holds_vip=/bin/sh -c "ip -brief address show to 192.0.2.10 | grep -qv -e DOWN -e '^lo '"`,
    ]);
  });

  test('waits for the vote only briefly, and tolerates a pause of 2.5 s', () => {
    const earlierPlan = translate({}).plan;
    for (const options of [{}, { ...(earlierPlan && { earlierPlan }) }]) {
      const { plan } = translate({ quorumDevice: 'witness', ...options });
      expect(plan?.commands[1]?.argv.join(' ')).toContain('totem token=1190 token_coefficient=0 hold=50');
      expect(plan?.properties.find(({ name }) => name === 'transition-delay')?.value).toBe('400ms');
      expect(plan?.cluster.failoverMs).toBeLessThan(3800);
    }
    expect(earlierPlan?.cluster.tokenMs).toBe(1300);
    expect(earlierPlan?.cluster.tokenHoldMs).toBeUndefined();
  });

  test('has the same timers as three nodes with a managed service, and as no other three nodes', () => {
    const check = 'vrrp_script web {\n script "pidof haproxy"\n}\n';
    const write = (priority: number) => check + instance(10, priority, undefined, 'track_script {\n web\n }');
    const readTimers = (manageServices: boolean) => {
      const { plan } = translate({ manageServices }, { lb1: write(150), lb2: write(100), lb3: write(50) });
      const delay = plan?.properties.find(({ name }) => name === 'transition-delay')?.value;
      return [plan?.cluster.tokenMs, plan?.cluster.tokenHoldMs, delay];
    };
    expect([true, false].map(readTimers)).toEqual([
      [1190, 50, '200ms'],
      [1300, undefined, '100ms'],
    ]);
  });

  test('takes the host from kp2pcm.yaml, unless the option names another', () => {
    const yaml = readYaml('cluster:\n  quorum-device: q1.example.com\n');
    expect(translate(yaml).plan?.cluster.quorumDevice).toMatchObject({
      host: 'q1.example.com',
      origin: { from: [{ file: 'kp2pcm.yaml', line: 2 }] },
    });
    expect(translate({ ...yaml, quorumDevice: '2001:db8::9' }).plan?.cluster.quorumDevice?.host).toBe(
      '2001:db8::9',
    );
  });

  test('keeps its tie breaker when further instances prefer either node, even without an earlier plan', () => {
    const texts = { lb1: '', lb2: '' };
    for (const [index, priority] of [150, 100, 100, 150, 150].entries()) {
      texts.lb1 += instance(10 + index, priority);
      texts.lb2 += instance(10 + index, 250 - priority);
      expect(planDevice(texts)?.tieBreaker).toBe('lb2');
      expect(planDevice({ lb1: texts.lb2, lb2: texts.lb1 })?.tieBreaker).toBe('lb1');
    }
  });

  test('keeps its tie breaker when an instance gets further VIPs', () => {
    const withVips = (...vips: string[]) => ({
      lb1: instance(10, 150) + instance(20, 100, vips),
      lb2: instance(10, 100) + instance(20, 150, vips),
    });
    const texts = withVips('192.0.2.20', '192.0.2.21');
    expect(planDevice(texts)).toEqual(planDevice(withVips('192.0.2.20')));
    expect(planDevice(texts)?.heuristics).toEqual({
      holds_vip: expect.stringContaining('192.0.2.10 192.0.2.20 |'),
    });
  });

  test.each([
    [[100, 150], 'lowest'],
    [[150, 100], 'highest'],
    [[150, 140, 130, 120], '2'],
  ])(
    'with the priorities %j has tie_breaker=%s, because pcs cannot remove a node that is named by its ID',
    (priorities, value) => {
      const texts = Object.fromEntries(priorities.map((one, index) => [`lb${index + 1}`, instance(10, one)]));
      const { plan } = translate({ quorumDevice: 'witness' }, texts);
      expect(plan?.commands.flatMap(({ argv }) => argv)).toContain(`tie_breaker=${value}`);
    },
  );

  test('keeps the tie breaker of the earlier plan, unless that node would be the wrong one', () => {
    const { plan: earlierPlan } = planNodes(pair, { quorumDevice: 'witness' });
    const update = (lb1: string, lb2: string) =>
      translate({ quorumDevice: 'witness', earlierPlan }, { lb1, lb2 }).plan?.cluster.quorumDevice
        ?.tieBreaker;
    const shared = [instance(20, 100) + instance(10, 150), instance(20, 150) + instance(10, 100)] as const;
    expect(planDevice({ lb1: shared[0], lb2: shared[1] })?.tieBreaker).toBe('lb1');
    expect(earlierPlan.cluster.quorumDevice?.tieBreaker).toBe('lb2');
    expect(update(...shared)).toBe('lb2');
    expect(update(shared[0] + instance(30, 150), shared[1] + instance(30, 100))).toBe('lb2');
    expect(update(instance(10, 100), instance(10, 150))).toBe('lb1');
  });

  test('lets the standby node win if no node has a working VIP', () => {
    expect(planDevice({ lb1: instance(10, 100), lb2: instance(10, 150) })?.tieBreaker).toBe('lb1');
  });

  test('keeps the heuristics within the line length of corosync.conf', () => {
    const many = (priority: number) =>
      Array.from({ length: 60 }, (_, index) => instance(index + 100, priority)).join('');
    const [command = ''] = Object.values(planDevice({ lb1: many(150), lb2: many(100) })?.heuristics ?? {});
    expect(command).toContain('192.0.2.100 ');
    expect(`            exec_holds_vip: ${command}\n`.length).toBeLessThan(511);
  });
});

describe('a quorum device, if the address alone does not identify a VIP,', () => {
  const planPair = (render: (priority: number) => string) =>
    planNodes({ lb1: render(100), lb2: render(150) }, { agents: 'standard', quorumDevice: 'witness' }).plan;
  const onOtherLinks = (priority: number) => instance(10, priority, [`fe80::1/64 dev eth${priority}`]);

  test.each([
    [['fe80::1/64'], 'fe80::1 dev eth0'],
    [['192.0.2.10/32 dev lo'], '192.0.2.10 dev lo'],
    [['192.0.2.10/24 dev eth1', '192.0.2.10/24 dev eth2'], '192.0.2.10 dev eth1'],
  ])('tests %j together with the interface', (vips, words) => {
    expect(planPair((priority) => instance(10, priority, vips)).cluster.quorumDevice?.heuristics).toEqual({
      holds_vip: `/bin/sh -c "ip -brief address show to ${words} | grep -qv -e DOWN"`,
    });
  });

  test('tests such VIPs beside ordinary ones, within the line length of corosync.conf', () => {
    const plan = planPair((priority) =>
      Array.from({ length: 40 }, (_, id) =>
        instance(id + 1, priority, id < 2 ? undefined : [`fe80::1/64 dev eth0.${id}`]),
      ).join(''),
    );
    const [command = ''] = Object.values(plan.cluster.quorumDevice?.heuristics ?? {});
    expect(command).toMatch(/192\.0\.2\.2 .* \|\| echo fe80::1 dev eth0\.2 fe80::1 dev eth0\.3 .* -n 3 ip /);
    expect(`            exec_holds_vip: ${command}\n`.length).toBeLessThan(511);
    expect(describeQuorumDevice(plan)?.winner).toMatch(/so they may move: VI_\d\d, .*VI_40\.$/);
  });

  test.each([
    ['the nodes name the interface differently', onOtherLinks],
    ['the interface name needs quoting', (priority: number) => instance(10, priority, ['fe80::1 dev a+b'])],
    ['there is no VIP', (priority: number) => instance(10, priority, [], 'notify_master /opt/take-over')],
  ])('votes for the preferred node if %s, and the report says so', (_, render) => {
    const plan = planPair(render);
    expect(plan.cluster.quorumDevice?.heuristics).toEqual({});
    expect(plan.cluster.quorumDevice?.tieBreaker).toBe('lb2');
    expect(describeQuorumDevice(plan)?.winner).toContain('the side of lb2 always gets the vote');
  });
});

describe('a quorum device is refused', () => {
  test.each([
    '',
    '-x',
    'a b',
    'q:5403',
    '[2001:db8::9]',
    'q;reboot',
    'q\n',
    '..',
    'localhost',
    '127.0.0.1',
    '10.0.0.256',
  ])('if its host is %j', (quorumDevice) => expect(listErrors({ quorumDevice })).toEqual(['KP530']));

  test.each(['lb1', 'LB2.example.com', '192.0.2.2', '192.0.2.10'])(
    'if %s is part of the cluster',
    (quorumDevice) => expect(listErrors({ quorumDevice })).toEqual(['KP531']),
  );

  test('if kp2pcm.yaml gives its address to a node', () => {
    const yaml = readYaml(
      'nodes:\n  lb1:\n    addresses: ["2001:db8::1"]\n  lb2:\n    addresses: ["2001:db8::2"]\n',
    );
    expect(listErrors({ ...yaml, quorumDevice: '2001:DB8:0::2' })).toEqual(['KP531']);
  });

  test('for three nodes, but not for four', () => {
    const three = { lb1: instance(10, 150), lb2: instance(10, 100), lb3: instance(10, 50) };
    expect(listErrors({ quorumDevice: 'witness' }, three)).toEqual(['KP532']);
    expect(listErrors({ quorumDevice: 'witness' }, { ...three, lb4: instance(10, 40) })).toEqual([]);
  });

  test.each(['ignore', 'freeze'] as const)('with the quorum policy %s', (quorum) =>
    expect(listErrors({ quorumDevice: 'witness', quorum })).toEqual(['KP533']),
  );
});

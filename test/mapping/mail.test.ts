import { describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { listDiagnosticCodes, planNodes, translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface MailSettings {
  readonly to?: readonly string[];
  readonly globals?: string;
  readonly alert?: string;
  readonly priority?: number;
}

function buildConfigWithMail({
  to = ['ops@x.com'],
  globals = '',
  alert = 'smtp_alert',
  priority = 100,
}: MailSettings = {}): string {
  const mail = `notification_email {\n${to.join('\n')}\n}\nsmtp_server 192.0.2.25\n${globals}`;
  return `global_defs {\n${mail}\n}\n${renderVrrpInstance({ priority, lines: alert })}`;
}

function translateMailSettings(first: MailSettings, second: MailSettings) {
  const translation = planNodes({
    n1: buildConfigWithMail({ priority: 150, ...first }),
    n2: buildConfigWithMail(second),
  });
  return { plan: translation.plan, codes: listDiagnosticCodes(translation) };
}

/** Lists the outcomes of all mail-related directives, each in the form `n1 smtp_server: manual`. */
function listMailOutcomes({ fates }: Plan): string[] {
  return fates
    .filter(({ path }) => /smtp|notification_email|no_email_faults|router_id$/.test(path))
    .filter(({ path }) => !/virtual_router_id/.test(path))
    .map(({ file, path, fate }) => `${file.replace('.conf', '')} ${path.split(/ ?[/>] ?/).at(-1)}: ${fate}`);
}

describe('a notification_email recipient', () => {
  it.each(["o'brien@x.com", 'müller@x.com', 'a@x.com;b@y', '"Ops <ops@x.com>"'])(
    'that is unsupported and the only one gives no alert and manual outcomes: %s',
    (address) => {
      const { plan, codes } = translateMailSettings({ to: [address] }, { to: [address] });
      expect(plan.alerts).toEqual([]);
      expect(codes).toContain('KP326');
      expect(new Set(listMailOutcomes(plan).map((fate) => fate.split(': ')[1]))).toEqual(new Set(['manual']));
    },
  );

  it.each([
    ["o'brien@x.com", 'pcs cannot handle an apostrophe'],
    ['"kä&se@x.com"', 'Pacemaker’s tools would change it'],
    ['"Ops Team <ops@x.com>"', 'not a single plain address'],
    ['a@x.com,b@x.com', 'not a single plain address'],
    ['käse@x.com', 'not a single plain address'],
  ])('is left out with the right reason: %s (%s)', (address, why) => {
    const { plan } = translateMailSettings({ to: [address] }, { to: [address] });
    const { diagnostics } = translateNodes({
      n1: buildConfigWithMail({ to: [address] }),
      n2: buildConfigWithMail(),
    });
    expect(diagnostics.find(({ code }) => code === 'KP326')?.detail).toContain(why);
    expect(plan.alerts).toEqual([]);
    const both = translateMailSettings({ to: [address, 'ops@x.com'] }, { to: [address, 'ops@x.com'] });
    const reasons = both.plan.fates.filter(({ fate }) => fate === 'manual').map(({ reason }) => reason);
    expect(reasons.join()).toContain(why);
  });

  it('has its own outcome, so that an unsupported one does not drop the others', () => {
    const to = ['ops@x.com', "o'brien@x.com"];
    const { plan, codes } = translateMailSettings({ to }, { to });
    expect(plan.alerts[0]?.recipients.map(({ value }) => value)).toEqual(['ops@x.com']);
    expect(codes.filter((code) => code === 'KP326')).toHaveLength(1);
    const fates = plan.fates.filter(({ path }) => path.includes('notification_email'));
    const ofNode = ['approximate', 'equivalent', 'manual'];
    expect(fates.map(({ fate }) => fate)).toEqual([...ofNode, ...ofNode]);
  });

  it('gets mail only from the nodes that list it', () => {
    const { plan } = translateMailSettings({ to: ['a@x.com', 'b@x.com'] }, { to: ['b@x.com', 'c@x.com'] });
    expect(plan.alerts[0]?.options['spared']).toBe('n1 c@x.com n2 a@x.com');
  });
});

describe('a mail setting that differs between nodes', () => {
  it('is stored per node in the options of the alert', () => {
    const { plan, codes } = translateMailSettings(
      { globals: 'notification_email_from ka@lb1.x\nsmtp_helo_name lb1.x\nno_email_faults' },
      { globals: 'notification_email_from ka@lb2.x\nsmtp_server 192.0.2.26 2525' },
    );
    expect(plan.alerts[0]?.options).toMatchObject({
      sender: 'ka@lb1.x',
      sender_of_nodes: 'n2 ka@lb2.x',
      server: '192.0.2.25',
      server_of_nodes: "n2 '192.0.2.26 2525'",
      helo: 'lb1.x',
      helo_of_nodes: "n2 ''",
      no_email_faults: 'true',
      no_email_faults_of_nodes: "n2 ''",
    });
    expect(plan.alerts[0]?.options).not.toHaveProperty('spared');
    expect(codes).not.toContain('KP333');
  });

  it('silences the alert on a node without smtp_alert', () => {
    const { plan } = translateMailSettings({}, { alert: '' });
    expect(plan.alerts[0]?.options['silent']).toBe('n2 INSTANCE VI_1');
  });

  it('is reported as lost if the node name is only assumed', () => {
    const translation = translateSingleFile(buildConfigWithMail({ globals: 'router_id other' }));
    expect(listDiagnosticCodes(translation)).toContain('KP333');
    const fates = translation.plan?.fates.filter(({ path }) => path.endsWith('router_id'));
    expect(fates?.map(({ fate }) => fate)).toContain('approximate');
  });
});

it('smtp_alert of an instance without VIPs creates no alert, and is reported as manual', () => {
  const bare = renderVrrpInstance({ id: 2, lines: 'smtp_alert', addresses: [] });
  const { plan, codes } = translateMailSettings(
    { alert: '', globals: `}\n${bare}global_defs {` },
    { alert: '' },
  );
  expect(plan.alerts).toEqual([]);
  expect(codes).toContain('KP334');
  const fates = plan.fates.filter(
    ({ path, file }) => file === 'n1.conf' && /smtp_alert|smtp_server/.test(path),
  );
  expect(fates.map(({ fate }) => fate)).toEqual(['manual', 'manual']);
});

it.each([
  ['smtp_alert false', 'smtp_alert true', ['ops@x.com'], 'Every instance has smtp_alert off'],
  ['smtp_alert false', '', ['ops@x.com'], 'No instance has smtp_alert'],
  ['smtp_alert', '', [], 'has no recipient'],
])(
  'no mail alert is created for "%s" in the instance, "%s" in global_defs and the recipients %j',
  (alert, globals, to, reason) => {
    const { plan } = translateMailSettings({ alert, globals, to }, { alert, globals, to });
    expect(plan.alerts).toEqual([]);
    const words = plan.fates.filter(({ path }) => path.includes('notification_email'));
    expect(words.length).toBeGreaterThan(0);
    for (const fate of words) expect(fate.reason).toContain(reason);
  },
);

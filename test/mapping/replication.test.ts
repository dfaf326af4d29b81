import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import {
  describeChangedReplication,
  listGroupsWithRestartedPrimary,
} from '../../src/diff/replication-changes.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import type { Translation } from '../../src/pipeline/input-and-result.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { estimateDatabaseEvents } from '../../src/plan/database-events.ts';
import {
  estimateFailoverWithFencingDelayMs,
  findLongestFencingDelayMs,
} from '../../src/plan/downtime-by-event.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translate } from '../lazy-advice.ts';
import { listDiagnosticCodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { buildScriptPair, translateScriptPair } from './script-pair.ts';

const fencing = 'fencing: { devices: { hv: { kind: xvm, nodes: [n1, n2] } } }\n';
const follow = (resource: string, more = '') =>
  `replicated: { db: { ${resource} } }\ninstances: { VI_1: { follows: db${more} } }\n`;
const redis = 'agent: "ocf:heartbeat:redis"';
const postgres =
  'agent: "ocf:heartbeat:pgsqlms", parameters: { pgdata: /etc/postgresql/15/main, datadir: /srv/pg }';
const drbd = 'agent: "ocf:linbit:drbd", parameters: { drbd_resource: r0 }';

function translateYaml(yaml: string) {
  const texts = ['n1', 'n2'].map((node, index) => [node, renderVrrpInstance({ priority: 150 - 10 * index })]);
  return translateNodes(Object.fromEntries(texts), { companion: parseCompanion(yaml) });
}

function getPlan({ plan, diagnostics }: Translation) {
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  return plan;
}

const findResource = (result: Translation, id: string) =>
  getResourceLookupTables(getPlan(result)).byId.get(id);

describe('a replicated resource', () => {
  it('becomes a promotable clone with notifications and a monitor for each role', () => {
    const result = translateYaml(fencing + follow(`${redis}, operations: { promote: { timeout: 5min } }`));
    expect(findResource(result, 'db-clone')?.meta).toMatchObject({ promotable: 'true', notify: 'true' });
    expect(getResourceLookupTables(getPlan(result)).primitive('db')?.operations).toEqual(
      expect.arrayContaining([
        { name: 'monitor', options: { interval: '5s', role: 'Promoted', timeout: '120s' } },
        { name: 'monitor', options: { interval: '6s', role: 'Unpromoted', timeout: '120s' } },
        { name: 'promote', options: { timeout: '5min' } },
      ]),
    );
    expect(getPlan(result).manualSteps.map(({ title }) => title)).not.toContain(
      'Create db-clone in the cluster',
    );
  });

  it('announces the whole timeout of its monitor for a server that stops answering', () => {
    const announceMs = (timeout: string) => {
      const operations = `operations: { monitor-primary: { timeout: ${timeout} } }`;
      const plan = getPlan(translateYaml(fencing + follow(`${redis}, ${operations}`)));
      const events = (plan.followed ?? []).flatMap((followed) => estimateDatabaseEvents(plan, followed));
      return events.find(({ title }) => title.startsWith('The server stops answering'))?.downtimeMs;
    };
    expect(['120s', '300s'].map(announceMs)).toEqual([145_000, 325_000]);
  });

  it('runs through a wrapper, whose arrival is no restart for kp2pcm diff', () => {
    const plan = getPlan(translateYaml(fencing + follow(redis)));
    const earlier = JSON.parse(JSON.stringify(plan).replaceAll('ocf:kp2pcm:redis', 'ocf:heartbeat:redis'));
    expect(getResourceLookupTables(plan).primitive('db')?.agent).toBe('ocf:kp2pcm:redis');
    expect(describeChangedReplication(earlier, plan)).toEqual([]);
  });

  it('counts in the fencing race by itself, because a failed check can stop its VIPs', () => {
    expect(findResource(translateYaml(fencing + follow(redis)), 'db-clone')?.meta['priority']).toBe('1');
  });

  it('passes max-lag and prefer to its guard, and says what that can lose', () => {
    const result = translateYaml(fencing + follow(`${postgres}, max-lag: 40, prefer: availability`));
    expect(findResource(result, 'db-guard')).toMatchObject({
      attributes: { resource: 'db', copies: '2', max_lag: '40', prefer: 'availability' },
    });
    expect(JSON.stringify(getPlan(result).manualSteps)).toMatch(/at most 40 s.*the loss has no limit/);
  });

  it('runs only on the nodes of its instances', () => {
    const texts = {
      n1: renderVrrpInstance({}),
      n2: renderVrrpInstance({}),
      n3: renderVrrpInstance({ name: 'OTHER', id: 9, addresses: ['192.0.2.99/24'] }),
    };
    const result = translateNodes(texts, {
      companion: parseCompanion(`fencing: watchdog\n${follow(drbd)}`),
    });
    expect(findResource(result, 'db-clone')?.meta['clone-max']).toBe('2');
    expect(getPlan(result).constraints).toContainEqual(
      expect.objectContaining({ kind: 'avoids', resource: 'db-clone', node: 'n3' }),
    );
  });

  it.each([
    ['KP601', `${fencing}replicated: { db: { ${redis} } }`],
    ['KP603', fencing + follow(`${redis}, operations: { monitor-replica: { interval: 5000ms } }`)],
    ['KP605', follow(redis)],
    ['KP610', fencing + follow(`${drbd}, prefer: availability`)],
    ['KP440', `${fencing + follow(redis)}services: { db: { follows: VI_1, agent: "systemd:web" } }`],
  ])('is refused with %s', (code, yaml) => {
    expect(translateYaml(yaml).diagnostics).toContainEqual(
      expect.objectContaining({ code, severity: 'error' }),
    );
  });

  it('refuses a password in its parameters', () => {
    const { diagnostics } = readCompanion(
      follow('agent: "ocf:heartbeat:mysql", parameters: { replication_passwd: x }'),
      'y',
    );
    expect(listDiagnosticCodes({ diagnostics })).toEqual(['KP437']);
  });

  it('with an unknown agent gets a warning, and the report says that nothing is checked', () => {
    const result = translateYaml(fencing + follow('agent: "ocf:pacemaker:Stateful"'));
    expect(listDiagnosticCodes(result)).toContain('KP602');
    const report = emitArtefacts(getPlan(result)).find(({ name }) => name === 'MIGRATION.md')?.text;
    expect(report).toContain('The replication of db is not checked');
  });
});

describe('the fencing race of a pair', () => {
  const findDelay = (result: Translation) =>
    getPlan(result).properties.find(({ name }) => name === 'priority-fencing-delay')?.value;

  it('is won by the node of the primary, and by no fixed node', () => {
    const devices = 'fencing: { devices: { a: { kind: xvm, nodes: n1 }, b: { kind: xvm, nodes: n2 } } }\n';
    const result = translateYaml(devices + follow(drbd));
    expect(findDelay(result)).toBe('4s');
    expect(findResource(result, 'VI_1')?.meta['priority']).toBe('1');
    expect(JSON.stringify(getPlan(result).resources)).not.toContain('pcmk_delay');
    expect(findLongestFencingDelayMs(getPlan(result))).toBe(4000);
  });

  it('gives a slower or unknown device more time', () => {
    const delays = ['kind: ipmi, parameters: { ip: 192.0.2.9 }', 'agent: fence_other'].map((device) =>
      findDelay(
        translateYaml(`fencing: { devices: { a: { ${device}, nodes: [n1, n2] } } }\n${follow(drbd)}`),
      ),
    );
    expect(delays).toEqual(['8s', '10s']);
  });

  it('does not happen with a quorum device, so that a dead primary is replaced within 8 s', () => {
    const result = translateYaml(`cluster: { quorum-device: q }\n${fencing}${follow(redis)}`);
    expect(findLongestFencingDelayMs(getPlan(result))).toBe(0);
    expect(estimateFailoverWithFencingDelayMs(getPlan(result))).toBeLessThanOrEqual(8000);
  });

  it('is won by the primary in spite of a delay of a device', () => {
    const devices =
      'fencing: { devices: { a: { kind: xvm, nodes: n1, delay: 15s }, b: { kind: xvm, nodes: n2 } } }\n';
    expect(findDelay(translateYaml(devices + follow(drbd)))).toBe('19s');
  });

  it('is won by the primary of a clone that the user has created', () => {
    expect(findDelay(translateYaml(`${fencing}instances: { VI_1: { follows: own-clone } }`))).toBe('4s');
  });
});

describe('a notify script that changes the role', () => {
  const translateScript = (resource: string, script: string, more = '', services = '') =>
    translateScriptPair({
      lines: ['notify_master /etc/keepalived/main.sh'],
      files: { 'main.sh': `#!/bin/sh\n${script}\n` },
      yaml: fencing + follow(resource, more) + services,
    });
  const diskAndService = `services:
  disk: { follows: VI_1, filesystem: { device: /dev/drbd0, directory: /srv, type: ext4 } }
  sql: { follows: VI_1, agent: "systemd:mariadb" }`;

  it.each([
    [redis, 'redis-cli -h 127.0.0.1 -p 6379 SLAVEOF NO ONE', ''],
    [postgres, 'su - postgres -c "/usr/lib/postgresql/15/bin/pg_ctl -D /srv/pg promote"', ''],
    [postgres, '[ -f /srv/pg/standby.signal ] && pg_ctlcluster 15 main promote', ''],
    [drbd, 'drbdadm primary r0', ''],
    [drbd, 'drbdadm primary r0; mount /dev/drbd0 /srv; systemctl start mariadb', diskAndService],
  ])('is replaced by %s if it runs: %s', (resource, script, services) => {
    const { isReplaced, find } = translateScript(resource, script, '', services);
    expect({ isReplaced, warning: find('KP600') }).toEqual({ isReplaced: true, warning: undefined });
  });

  it.each([
    [redis, 'redis-cli -p 6380 replicaof no one'],
    [redis, 'redis-cli replicaof no one; /opt/tell-everybody'],
    [redis, 'redis-cli replicaof 192.0.2.2 6379'],
    [postgres, 'pg_ctlcluster 15 other promote'],
    [postgres, '[ ! -f /srv/pg/standby.signal ] && pg_ctlcluster 15 main promote'],
    [postgres, 'systemctl restart postgresql'],
    [postgres, 'psql -c "select pg_promote()"'],
    [drbd, 'drbdadm primary --force r0'],
    [drbd, 'drbdadm primary r0; systemctl start mariadb'],
  ])('beside %s gets a warning and stops preflight if it runs: %s', (resource, script) => {
    const { isReplaced, find, plan } = translateScript(resource, script);
    expect(isReplaced).toBe(false);
    expect(find('KP600')?.notes?.[0]?.at).toMatchObject({ file: 'n1/etc/keepalived/main.sh', line: 2 });
    expect(emitArtefacts(plan)[0]?.text).toContain("declare_role_script db-clone 'notify_master of VI_1'");
  });

  it('is left out if kp2pcm.yaml lists it under replaced-scripts', () => {
    const { plan, find } = translateScript(
      redis,
      'redis-cli replicaof no one; /opt/other',
      ', replaced-scripts: [notify_master]',
    );
    expect(find('KP600')).toBeUndefined();
    expect(plan.replacedScripts).toMatchObject([{ script: 'notify_master of VI_1', by: ['db-clone'] }]);
    expect(JSON.stringify(plan.resources)).not.toContain('main.sh');
  });

  it.each([
    ['kp2pcm would replace it anyway', 'drbdadm secondary r0'],
    ['it does more than the resources', 'drbdadm secondary r0; /opt/other'],
    ['a service covers it', 'systemctl stop nginx'],
    ['it would work against a service', 'systemctl stop haproxy'],
  ])('is left out once, and not said to run, if it is under replaced-scripts and %s', (_name, code) => {
    const services =
      'services: { web: { follows: VI_1, agent: "systemd:nginx" }, lb: { clone: true, agent: "systemd:haproxy" } }';
    const { plan, diagnostics } = translate(
      buildScriptPair({
        lines: [`notify_backup "${code.startsWith('systemctl') ? code : '/etc/keepalived/main.sh'}"`],
        files: { 'main.sh': `#!/bin/sh\n${code}\n` },
        yaml: fencing + follow(drbd, ', replaced-scripts: [notify_backup]') + services,
      }),
    );
    expect(plan?.replacedScripts).toHaveLength(1);
    expect(JSON.stringify(diagnostics)).not.toContain('still runs');
  });

  it('gets a warning beside a clone that the user has created', () => {
    const { find } = translateScriptPair({
      lines: ['notify_backup "/usr/bin/redis-cli replicaof 192.0.2.2 6379"'],
      files: {},
      yaml: `${fencing}instances: { VI_1: { follows: own-clone } }`,
    });
    expect(find('KP600')?.summary).toContain('own-clone');
  });
});

describe('the systemd unit of a replicated server', () => {
  const translateCheck = (command: string, manageServices = false, services = '') => {
    const text = `vrrp_script chk {\nscript "${command}"\n}\n${renderVrrpInstance({ lines: ['track_script {', 'chk', '}'] })}`;
    const companion = parseCompanion(fencing + follow(redis) + services);
    return translateNodes({ n1: text, n2: text }, { companion, manageServices });
  };

  it.each([
    ['/usr/bin/systemctl is-active --quiet redis-server', false, ''],
    ['/usr/bin/pidof redis-server', true, ''],
    ['/bin/true', false, 'services: { cache: { clone: true, agent: "systemd:redis-server" } }'],
  ])('is refused: %s, --manage-services %s, %s', (command, manageServices, services) => {
    const { plan, diagnostics } = translateCheck(command, manageServices, services);
    const errors = diagnostics.filter(({ severity }) => severity === 'error').map(({ code }) => code);
    expect({ plan, errors }).toEqual({ plan: undefined, errors: ['KP607'] });
  });

  it('is not offered for --manage-services', () => {
    expect(getPlan(translateCheck('/usr/bin/pidof redis-server')).offers).toBeUndefined();
  });
});

it('kp2pcm diff says that other parameters restart the primary', () => {
  const [before, after] = ['6379', '6380'].map((port) =>
    getPlan(translateYaml(fencing + follow(`${redis}, parameters: { port: ${port} }`))),
  ) as [Plan, Plan];
  expect(describeChangedReplication(before, after)).toEqual([expect.stringContaining('restart the primary')]);
  expect(listGroupsWithRestartedPrimary(before, after)).toEqual(['VI_1']);
  expect(describeChangedReplication(before, before)).toEqual([]);
});

describe('the advice', () => {
  const workplace = useTemporaryDirectory();

  async function runOnScripts(command: string[], master: string, check = '/bin/true') {
    const lines = ['track_script {', 'chk', '}', 'notify_master /etc/keepalived/master.sh'];
    for (const node of ['n1', 'n2'])
      workplace.write({
        [`${node}/etc/keepalived/keepalived.conf`]: `vrrp_script chk {\nscript "${check}"\n}\n${renderVrrpInstance({ lines })}`,
        [`${node}/etc/keepalived/master.sh`]: `#!/bin/sh\n${master}\n`,
      });
    const { stdout, stderr } = await workplace.kp2pcm([...command, 'n1', 'n2']);
    return stdout + stderr;
  }
  const enableSuggestions = (draft: string) =>
    parseCompanion(draft.replace(/^(?!#).*$/gm, '').replace(/^# /gm, ''));

  it.each([[['init']], [['--emit', 'report']], [['--quorum-device', 'q.example.com', '--emit', 'report']]])(
    'of kp2pcm %s never suggests going without fencing for replicated data',
    async (command) => {
      const suggestion = /fencing:? none|(?:accept|list)\W+KP303|message: KP303/;
      expect(await runOnScripts(command, 'logger up')).toMatch(suggestion);
      expect(await runOnScripts(command, 'pg_ctlcluster 15 main promote')).not.toMatch(suggestion);
    },
  );

  it('in the draft of init names DRBD, its disk and the service on the disk', async () => {
    const draft = await runOnScripts(
      ['init'],
      'drbdadm primary r1; mount /dev/drbd1 /srv; systemctl start mariadb',
    );
    const { replicated, instances, services } = enableSuggestions(draft);
    expect(replicated).toMatchObject([{ name: { value: 'drbd-r1' }, parameters: [{ value: 'r1' }] }]);
    expect(instances).toMatchObject([{ follows: { value: 'drbd-r1' } }]);
    expect(services.map(({ name, place }) => [name.value, place.kind])).toEqual([
      ['disk', 'follows'],
      ['mariadb', 'follows'],
    ]);
  });

  it('in the draft of init names no service for the unit of the replicated server, and no resource for a server on a shared disk', async () => {
    const draft = await runOnScripts(
      ['init'],
      'redis-cli -p 6380 replicaof no one',
      '/usr/bin/pidof redis-server',
    );
    expect(draft).toMatch(/port: "6380"/);
    expect(draft).not.toContain('systemd:redis');
    expect(await runOnScripts(['init'], 'mount /dev/sdb1 /srv; pg_ctlcluster 15 main start')).not.toContain(
      'pgsqlms',
    );
  });

  it('in the draft of init names the paths of PostgreSQL that the script names', async () => {
    const { replicated } = enableSuggestions(await runOnScripts(['init'], 'pg_ctlcluster 16 shop promote'));
    expect(replicated?.[0]?.parameters).toContainEqual(
      expect.objectContaining({ name: 'datadir', value: '/var/lib/postgresql/16/shop' }),
    );
  });

  it.each([
    ['Patroni', 'logger up', '/usr/bin/curl -sf http://localhost:8008/primary'],
    ['repmgr', 'su postgres -c "repmgr standby promote"', '/usr/bin/pg_isready'],
    ['Sentinel', 'redis-cli replicaof no one', '/usr/bin/redis-cli -p 26379 ping'],
    ['MySQL', 'logger up', '/usr/bin/mysqladmin ping'],
  ])('proposes no second manager beside %s', async (name, master, check) => {
    const draft = await runOnScripts(['init'], master, check);
    expect(draft).toContain(name);
    expect(draft).not.toContain('replicated');
    expect(await runOnScripts(['--emit', 'report'], master, check)).not.toMatch(
      /(?:should|Pacemaker) promotes? the database/,
    );
  });

  it('warns if kp2pcm.yaml adds a second manager', () => {
    const { find } = translateScriptPair({
      blocks: 'vrrp_script chk {\nscript "/usr/bin/pgrep patroni"\n}\n',
      lines: ['track_script {\nchk\n}'],
      files: {},
      yaml: fencing + follow(postgres),
    });
    expect(find('KP604')?.summary).toContain('Patroni');
  });
});

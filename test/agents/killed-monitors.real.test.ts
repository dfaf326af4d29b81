import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdirSync, openSync, readSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { AgentName } from '../../templates/agents/index.ts';
import { inlineSourcedFiles } from '../../templates/scripts/index.ts';
import { AgentSandbox } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub } from './attrd-updater-stub.ts';
import { playWithKills } from './killed-action.ts';
import { readFileOrEmpty } from './watching-process.ts';

type Words = Readonly<Record<string, string>>;

/** A node with stubs for the cluster. `@` in a parameter or a stub stands for its directory. */
class StubbedNode extends AgentSandbox {
  constructor(agent: AgentName, parameters: Words, stubs: Words = {}) {
    super(agent, { CRM_meta_on_node: 'lb1', user: 'root' });
    for (const [name, value] of Object.entries(parameters))
      this.variables[`OCF_RESKEY_${name}`] = value.replaceAll('@', this.folder);
    const silent = ['logger', 'ip', 'cibadmin', 'crm_attribute', 'crm_resource', 'pidof'];
    for (const name of silent) this.writeExecutable(`bin/${name}`, '#!/bin/sh\nexit 1\n');
    for (const [name, text] of Object.entries(stubs))
      this.writeExecutable(`bin/${name}`, `#!/bin/sh\n${text.replaceAll('@', this.folder)}\n`);
    this.writeExecutable('bin/attrd_updater', buildAttrdUpdaterStub(this.folder, 'lb1'));
  }

  /** Replaces the agent with this code, which may include parts of the agents. */
  useCode(code: string): void {
    this.agent = this.writeExecutable('redis', inlineSourcedFiles(code));
  }

  write(name: string, line: string): void {
    mkdirSync(dirname(join(this.folder, name)), { recursive: true });
    writeFileSync(join(this.folder, name), `${line}\n`);
  }

  read(name: string): string {
    return readFileOrEmpty(join(this.folder, name)).trim();
  }

  /** Runs an action, waits for its background processes, and returns all lines of the scripts. */
  finish(action: string, shell?: string, parameters: Words = {}): string[] {
    const { status, log } = this.runAction(action, { CRM_meta_interval: '1000', ...parameters }, shell);
    if (!shell) expect(status, log).toBe(0);
    return this.waitForRecordedLines(0);
  }
}

describe('the notify scripts', () => {
  const member = { tell: 'agent' };
  function startNode(parameters: Words = {}) {
    const defaults = { name: 'VI_1', notify: '@/bin/script', rules: 'kp_a eq 1 -INFINITY' };
    const node = new StubbedNode(
      'notify',
      { ...defaults, ...parameters },
      { script: 'echo "$3" >>@/record' },
    );
    node.finish('start');
    return node;
  }

  it('get the state of a killed monitor exactly once, from the next monitor', () => {
    playWithKills(startNode, (node, killingShell) => {
      node.write('kp_a/lb1', '1');
      node.finish('monitor', killingShell);
      expect(node.finish('monitor')).toEqual(['BACKUP', 'FAULT']);
      node.write('kp_a/lb1', '0');
      expect(node.finish('start', undefined, member)).toEqual(['BACKUP', 'FAULT', 'BACKUP', 'MASTER']);
    });
  });

  it('get STOP if the clone stops right after a killed monitor', () => {
    playWithKills(startNode, (node, killingShell) => {
      for (const attribute of ['kp_a', 'shutdown']) node.write(`${attribute}/lb1`, '1');
      node.finish('monitor', killingShell);
      expect(node.finish('stop')).toEqual(['BACKUP', 'STOP']);
    });
  });

  it('read the priority of a killed monitor from their FIFO', () => {
    playWithKills(
      () => startNode({ notify: '', rules: 'kp_a eq 1 -20', priority_changes: 'true' }),
      (node, killingShell) => {
        const fifo = join(node.folder, 'fifo');
        execFileSync('mkfifo', [fifo]);
        const reader = openSync(fifo, constants.O_RDONLY | constants.O_NONBLOCK);
        onTestFinished(() => closeSync(reader));
        node.finish('start', undefined, { fifo });
        node.write('kp_a/lb1', '1');
        node.finish('monitor', killingShell);
        node.finish('monitor');
        const buffer = Buffer.alloc(200);
        expect(buffer.toString('utf8', 0, readSync(reader, buffer))).toBe(
          'INSTANCE "VI_1" BACKUP_PRIORITY 80\n',
        );
      },
    );
  });

  it.each([
    ['MASTER', 'BACKUP', 'MASTER 100', ['MASTER']],
    ['MASTER', 'FAULT', 'BACKUP 100\nMASTER 100', ['BACKUP', 'MASTER']],
    ['BACKUP', 'MASTER', '', ['BACKUP']],
    ['BACKUP', 'BACKUP', 'BACKUP 100', []],
    ['MASTER', 'MASTER', '', []],
  ])(
    'are up to date after one monitor if a killed monitor has left a %s whose last script ran for %s',
    (state, announced, queue, expected) => {
      const node = startNode();
      onTestFinished(() => node.close());
      const files = { state, announced, ...(queue && { queue }), ...(state === 'MASTER' && { here: '' }) };
      for (const [name, line] of Object.entries(files)) node.write(`state/kp2pcm-notify/agent/${name}`, line);
      expect(node.finish('monitor').slice(1)).toEqual(expected);
      const [action, next] = state === 'MASTER' ? ['stop', 'BACKUP'] : ['start', 'MASTER'];
      expect(node.finish(action, undefined, member).slice(1)).toEqual([...expected, next]);
    },
  );
});

describe('the attribute', () => {
  const script = { command: 'grep -q 0 @/input/lb1' };
  function startNode(agent: AgentName, parameters: Words) {
    const node = new StubbedNode(agent, { name: 'kp_a', ...parameters });
    node.write('input/lb1', '0');
    node.finish('start');
    node.write('input/lb1', '1');
    return node;
  }

  it.each([
    ['track-script', '0', script],
    ['track-script', '1', script],
    ['track', '0', { file: '@/input/lb1' }],
    ['preempt-delay', '0', { watch: 'input eq 1' }],
  ] as const)(
    'of %s has the true result %s after a monitor was killed during a failure',
    (agent, result, parameters) => {
      playWithKills(
        () => startNode(agent, parameters),
        (node, killingShell) => {
          node.finish('monitor', killingShell);
          node.write('input/lb1', result);
          node.finish('monitor');
          expect(node.read('kp_a/lb1')).toBe(result);
        },
      );
    },
  );

  it('still waits for `fall` failures after a killed monitor', () => {
    playWithKills(
      () => startNode('track-script', { ...script, fall: '3' }),
      (node, killingShell) => {
        node.finish('monitor', killingShell);
        node.finish('monitor');
        expect(node.read('kp_a/lb1')).toBe('0');
      },
    );
  });
});

describe('a VIP that could not start', () => {
  function createNode() {
    const stubs = {
      ip: 'grep -q . @/link',
      cibadmin: `echo '<expression attribute="kp_incomplete_a"/>'`,
    };
    const node = new StubbedNode('retry-IPaddr2', { nic: 'eth1' }, stubs);
    node.variables['OCF_ROOT'] = node.folder;
    node.write('resource.d/heartbeat/IPaddr2', '');
    node.writeExecutable('resource.d/heartbeat/IPaddr2', '#!/bin/sh\n[ "$1" = stop ] || ip\n');
    return node;
  }

  it('unmarks the repaired node after the group has left, although the monitor that marked it was killed', () => {
    playWithKills(createNode, (node, killingShell) => {
      // The background process of the monitor dies with it.
      node.writeExecutable('bin/sleep', '#!/bin/sh\n[ -z "$KILL_TRACE" ] || kill -KILL 0\n');
      node.finish('monitor', killingShell);
      node.write('link', 'up');
      node.finish('stop');
      expect(node.read('kp_incomplete_a/lb1')).toBe('');
    });
  });

  it('unmarks the node although the first monitor after the repair was killed', () => {
    playWithKills(createNode, (node, killingShell) => {
      for (const name of ['link', 'kp_incomplete_a/lb1', 'state/kp2pcm-retry/kp_incomplete_a/agent:0'])
        node.write(name, '1');
      node.finish('monitor', killingShell);
      node.finish('monitor');
      expect(node.read('kp_incomplete_a/lb1')).toBe('');
    });
  });
});

it('the wrapper of a database remembers the role, and ends a report of trouble, after a killed monitor', () => {
  playWithKills(
    () => new StubbedNode('redis', {}),
    (node, killingShell) => {
      node.useCode(`. parts/database-wrapper.sh
        is_alive() { :; }; ask_server() { :; }; run_agent() { return 8; }
        check_healthy_server() { report_trouble "$OCF_RESKEY_trouble"; }
        main "$@"`);
      node.runRecurringMonitor();
      node.finish('monitor', killingShell, { trouble: 'is full' });
      expect(node.read('state/agent.server.role')).toBe('8');
      expect([node.runRecurringMonitor().status, node.read('agent-trouble/lb1')]).toEqual([8, '']);
    },
  );
});

it('the guard of a database reports the promotion after a killed monitor', () => {
  const stubs = {
    cibadmin: `echo '<primitive id="db" type="redis"><nvpair name="client_bin"/></primitive>'`,
    crm_resource: `if [ "$1" = --locate ]; then echo 'db is running on: lb1 Promoted'; else echo client; fi`,
    client: `printf '%s\\r\\n' process_id:1 run_id:a tcp_port:6379 loading:0 role:master master_repl_offset:9`,
    ss: ':',
    sleep: ':',
    sync: ':',
  };
  playWithKills(
    () => new StubbedNode('replica-guard', { resource: 'db' }, stubs),
    (node, killingShell) => {
      node.variables['KP_RECORD_DIR'] = node.folder;
      node.write('db-copy/lb1', 'current');
      node.finish('start');
      node.finish('monitor', killingShell);
      node.finish('monitor');
      expect(node.read('db-last-promotion/lb1')).toMatch(/^\d+ lb1/);
    },
  );
});

// The stub of ip keeps the routes or rules in a file.
it.each([
  ['ip-route', { destination: '10.9.0.0/16', device: 'eth0' }],
  ['rule', { rule: 'from 10.9.0.0/16 table 9' }],
] as const)(
  '%s restores a deleted entry after a killed monitor, and removes it at the stop',
  (agent, parameters) => {
    const ip = `case " $* " in *' del '*) : >@/kernel ;; *' show '*) cat @/kernel ;; *) echo 10.9.0.0/16 >>@/kernel ;; esac`;
    playWithKills(
      () => new StubbedNode(agent, parameters, { ip }),
      (node, killingShell) => {
        node.finish('start');
        node.write('kernel', '');
        node.finish('monitor', killingShell);
        node.finish('monitor');
        expect(node.read('kernel')).toBe('10.9.0.0/16');
        node.finish('stop');
        expect(node.read('kernel')).toBe('');
      },
    );
  },
);

it('ip-route removes the route that a killed monitor has added after a failed start', () => {
  const stubs = {
    ip: `case " $* " in *' del '*) : >@/kernel ;; *' show '*) cat @/kernel ;; *) grep -q up @/link && echo 10.9.0.0/16 >>@/kernel ;; esac`,
    cibadmin: `echo '<expression attribute="kp_incomplete_a"/>'`,
  };
  playWithKills(
    () => new StubbedNode('ip-route', { destination: '10.9.0.0/16', device: 'eth0' }, stubs),
    (node, killingShell) => {
      for (const name of ['kernel', 'link']) node.write(name, '');
      node.finish('start');
      node.write('link', 'up');
      node.finish('monitor', killingShell);
      node.finish('stop');
      expect(node.read('kernel')).toBe('');
    },
  );
});

it('promote-secondaries sets the sysctl after a killed monitor, and restores it at the stop', () => {
  playWithKills(
    () => new StubbedNode('promote-secondaries', { interfaces: 'eth0' }),
    (node, killingShell) => {
      // A file stands for the sysctl, which a redirection does not empty.
      const code = readFileOrEmpty(node.agent).replaceAll('>"$setting"', '1<>"$setting"');
      node.useCode(code.replace('/proc/sys/net/ipv4/conf', node.folder));
      node.finish('start');
      node.write('eth0/promote_secondaries', '0');
      node.finish('monitor', killingShell);
      node.finish('monitor');
      expect(node.read('eth0/promote_secondaries')).toBe('1');
      node.finish('stop');
      expect(node.read('eth0/promote_secondaries')).toBe('0');
    },
  );
});

it('vip announces its address after a move, although the first monitor was killed', () => {
  const stubs = {
    ip: 'echo "2: eth0 inet 192.0.2.10/24 scope global eth0"',
    python3: '[ "$2" != -c ] || echo announced >>@/record',
  };
  playWithKills(
    () => new StubbedNode('vip', { ip: '192.0.2.10', cidr_netmask: '24', nic: 'eth0' }, stubs),
    (node, killingShell) => {
      const { length } = node.finish('migrate_from');
      node.finish('monitor', killingShell);
      expect(node.finish('monitor').slice(length)).toContain('announced');
    },
  );
});

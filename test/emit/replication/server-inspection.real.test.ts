import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { renderAnsibleVariables } from '../../../src/emit/targets/ansible.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { translateScriptPair } from '../../mapping/script-pair.ts';

// test/nodes/live/custom-databases.test.ts runs the same code with real servers.

let folder = '';
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'kp2pcm-servers-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

const write = (name: string, text: string): void => writeFileSync(join(folder, name), text, { mode: 0o755 });

function runShell(code: string): string {
  const parts = `${getScriptPart('hooks')}\n${getScriptPart('discover-servers')}\n${getScriptPart('replication-preflight')}`;
  const { stdout, stderr } = spawnSync('bash', ['-euo', 'pipefail', '-c', `${parts}\n${code}`], {
    cwd: folder,
    encoding: 'utf8',
  });
  return stderr + stdout;
}

describe('the description of a server', () => {
  it('has the options and the port of a PostgreSQL process, but not its password', () => {
    write(
      'postgres',
      `#!/bin/sh\nprintf '%s\\n' $$ $PWD 0 5544 /run/shop '*' >postmaster.pid; echo $$; read -r end\n`,
    );
    const options = `-D . -N 50 -i '--listen_addresses=*' -c 'primary_conninfo=host=db1 password=hunter2'`;
    const output = runShell(
      `coproc env PGPORT=5544 ./postgres ${options}; read -r pid <&"$COPROC"; node_describe_postgres "$pid"`,
    );
    expect(output.split('\n')).toEqual(
      expect.arrayContaining([
        `parameter pgdata ${folder}`,
        'parameter pghost /run/shop',
        'parameter pgport 5544',
        'parameter start_opts -N 50 -i -c listen_addresses=\\* -p 5544',
        'fact omitted-options primary_conninfo',
      ]),
    );
    expect(output).not.toContain('hunter2');
  });

  it("has the directory of the configuration as pgdata, and that of the data as datadir, for Debian's layout", () => {
    write(
      'postgres',
      `#!/bin/sh\nprintf '%s\\n' $$ $PWD 0 5432 /run '*' >postmaster.pid; echo $$; read -r end\n`,
    );
    const output = runShell(`mkdir etc; echo "data_directory = '$PWD'" >etc/postgresql.conf
      coproc ./postgres -D "$PWD" -c "config_file=$PWD/etc/postgresql.conf"; read -r pid <&"$COPROC"
      node_describe_postgres "$pid"`);
    expect(output).toContain(`parameter pgdata ${folder}/etc\nparameter datadir ${folder}\n`);
  });

  it('has the last value of a Redis setting, even if a file includes itself', () => {
    write('main.conf', `port 1\ninclude "${folder}/more*.conf"\n# port 3\n`);
    write('more.conf', `include ${folder}/more.conf\n  PORT "2" \r\n`);
    expect(runShell('node_read_redis_setting main.conf port')).toBe('2\n');
  });

  it('never proposes a rundir that other programs use', () => {
    expect(runShell('node_choose_redis_rundir redis 6390 root /tmp/redis.sock /var/run/redis.pid')).toMatch(
      /^parameter rundir \/run\/redis-6390\n/,
    );
  });
});

it.each([
  ['linbit:drbd', 'drbdadm -c /etc/drbd.conf primary r0', true],
  ['linbit:drbd', 'drbdadm down r0', true],
  ['linbit:drbd', 'drbdadm disconnect r0', true],
  ['linbit:drbd', 'test "$(drbdadm role r0)" = Primary', false],
  ['heartbeat:pgsqlms', 'repmgr standby switchover', true],
  ['heartbeat:pgsqlms', 'patronictl -c /etc/patroni.yml failover', true],
  ['heartbeat:pgsqlms', 'pcp_promote_node -n 1', true],
  ['heartbeat:pgsqlms', 'pg_rewind -D /srv/pg', true],
  ['heartbeat:pgsqlms', 'pg_basebackup -D /srv/pg', true],
  ['heartbeat:pgsqlms', 'pg_ctlcluster 15 main stop', true],
  ['heartbeat:pgsqlms', '/etc/init.d/postgresql restart', true],
  ['heartbeat:pgsqlms', 'pg_ctlcluster 15 main status', false],
  ['heartbeat:redis', 'redis-cli replicaof db1 6379', true],
  ['heartbeat:redis', 'redis-cli cluster failover', true],
  ['heartbeat:redis', 'systemctl restart valkey', true],
  ['heartbeat:redis', 'redis-cli role', false],
])(
  'for %s, the translation and the nodes agree whether `%s` changes the role: %s',
  (agent, command, changes) => {
    const text = `#!/bin/sh\n${command}\n/usr/local/bin/warm-cache\n`;
    const parameters = agent.endsWith('drbd') ? ', parameters: { drbd_resource: r0 }' : '';
    const { find } = translateScriptPair({
      lines: ['notify_master /etc/keepalived/main.sh'],
      files: { 'main.sh': text },
      yaml: `fencing: none\nreplicated: { db: { agent: "ocf:${agent}"${parameters} } }\ninstances: { VI_1: { follows: db } }\n`,
    });
    write('main.sh', text);
    expect(find('KP600') !== undefined).toBe(changes);
    expect(runShell(`node_find_role_commands ${agent} main.sh`)).toBe(changes ? 'main.sh:2\n' : '');
  },
);

it('the Ansible role installs the agent of PostgreSQL', () => {
  expect(renderAnsibleVariables(getFixturePlan('replicated/postgresql'))).toMatch(
    /PACKAGES: [\s\S]*resource-agents-paf[\s\S]*ha_cluster_extra_packages:\n(?: +- .*\n)* +- \W?resource-agents-paf/,
  );
});

it('a promotion of Redis with a password is replaced by the resource, and the password is not shown', () => {
  const { plan, isReplaced } = translateScriptPair({
    lines: ['notify_master /etc/keepalived/main.sh'],
    files: { 'main.sh': '#!/bin/sh\nredis-cli -a hunter2 --no-auth-warning replicaof no one\n' },
    yaml: `fencing: none\nreplicated: { db: { agent: "ocf:heartbeat:redis" } }\ninstances: { VI_1: { follows: db } }\n`,
  });
  expect(isReplaced).toBe(true);
  expect(JSON.stringify(plan)).not.toContain('hunter2');
});

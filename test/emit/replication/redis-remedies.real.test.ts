// Preflight inspects a real Redis here, and the tests follow its advice. KP2PCM_REDIS names another redis-server or a
// valkey-server.

import { describe, expect, it } from 'vitest';
import { listVariants } from '../../all-inputs.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const server = process.env['KP2PCM_REDIS'] ?? '/usr/bin/redis-server';
const client = server.replace(/server$/, 'cli');

const functions = `this_node=localhost config=/etc/redis/redis.conf parameters=()
mount -t tmpfs -o mode=755 none /etc/redis
install -d -o redis /run/redis data
systemctl() { :; }
node_print_unit_of_process() { :; }
append() { printf '%s\\n' "$@" >>"$config"; }
append "dir $folder/data" 'appendonly yes' 'pidfile /run/redis/redis-server.pid'
add_socket() { append 'unixsocket /run/redis/redis.sock'; }
add_tls() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=db -keyout key -out cert 2>/dev/null
  chmod 644 key cert
  append "tls-port $1" "tls-cert-file $folder/cert" "tls-key-file $folder/key" "tls-ca-cert-file $folder/cert"
}
start() {
  install -o redis /dev/null /run/log
  runuser -u redis -- ${server} "$config" >/run/log &
  wait_for grep -qi 'ready to accept' /run/log
}
restart() { kill "$(pgrep -ox '(redis|valkey)-server')" && wait && start; }
inspect() (
  node_with_settings node_inspect_copy agent=ocf:heartbeat:redis bin=${server} client_bin=${client} "\${parameters[@]}" |
    grep -E '^(role|problem|warn|behind) '
  echo ---
)
cli() { ${client} --no-auth-warning "$@"; }`;

const run = (code: string): string[] =>
  splitOutput(runIsolatedScript(getFixturePlan('replicated/redis'), 'migrate.sh', `${functions}\n${code}`));

const healthy = 'role primary\n';
const administrator = `append 'user admin on >boss +@all ~*'`;

describe.skipIf(!requireTool('redis-server') || !requireRoot('namespaces'))('the preflight of Redis', () => {
  it.each([
    ['only a TLS port', "add_tls 6379; append 'port 0'", /no port without TLS/],
    ...listVariants([
      'only a TLS port, and a socket',
      "add_socket; add_tls 6379; append 'port 0'",
      /no port without TLS/,
    ]),
    ['replication over TLS', "add_tls 6380; append 'tls-replication yes'", /replicates over TLS/],
    ['Redis Cluster', "append 'cluster-enabled yes'", /part of a Redis Cluster/],
  ])('refuses %s, and advises no change of the server', (_, setUp, reason) => {
    const [output = ''] = run(`${setUp}; start; inspect`);
    expect(output.match(/^problem .*/gm)).toEqual([expect.stringMatching(reason)]);
    expect(output).toContain('kp2pcm does not support that');
    expect(output).not.toContain('Run:');
  });

  it.each([6378, ...listVariants(6380)])('prepares a server that also has the TLS port %i', (port) => {
    const [facts, before, after] = run(`add_tls ${port}; start; node_discover_servers; echo ---
      inspect | tee findings; run_remedies <findings; restart; inspect`);
    expect(facts).toContain('parameter port 6379\n');
    expect(facts).not.toContain('unconfirmed');
    expect(before).toMatch(/^problem the agent finds Redis only through .*\nrole primary\n$/);
    expect(after).toBe(healthy);
  });

  it.each([
    ['the configuration', "append 'user default on >hunter2 +@all ~*'"],
    ...listVariants([
      'an ACL file',
      `echo 'user default on >hunter2 +@all ~*' >users; append "aclfile $folder/users"`,
    ]),
  ])('asks for requirepass if the password is only in %s', (_, setUp) => {
    const outputs = run(`add_socket; ${setUp}; start; inspect
      append '  requirepass hunter2'; inspect | tee findings; run_remedies <findings; inspect
      cli -a hunter2 config get masterauth; echo ---; restart; inspect`);
    const [refused, reached, prepared, live, restarted] = outputs;
    expect(refused?.match(/^problem .*/gm)).toEqual([
      expect.stringContaining('same password there as requirepass'),
    ]);
    expect(reached).toContain('no masterauth');
    expect([prepared, live, restarted]).toEqual([healthy, 'masterauth\nhunter2\n', healthy]);
    expect(`${refused}${reached}`).not.toContain('hunter2');
  });

  it('says that the user default must be on', () => {
    expect(run(`${administrator} 'user default off'; start; inspect`)[0]).toMatch(
      /^problem .* the user default is off\.\nrole unknown/,
    );
  });

  it.each([['-@admin +client', 'slaveof'], ...listVariants(['-info', 'info'])])(
    'names the command that %s denies, and never changes the role to find that out',
    (rule, command) => {
      const [denied, allowed, again, restarted, answer] =
        run(`add_socket; ${administrator} 'user default on nopass +@all ~* ${rule}'; start; inspect | tee findings
      sed -n 's/.* of Redis: //p' findings | cli --user admin --pass boss >/dev/null; inspect; inspect
      sed -i '/^user default/s/$/ +${command}/' "$config"; restart; inspect; cli slaveof no one`);
      expect(denied).toContain(`append +${command} to its rule in /etc/redis/redis.conf`);
      expect([allowed, again, restarted, answer]).toEqual([healthy, healthy, healthy, 'OK\n']);
    },
  );

  it('reads a password with quotes and escapes from an included file, also in its remedies', () => {
    const [before, after, password] =
      run(`add_socket; echo 'RequirePass "hunter\\x32 \\"b"' >secret; append "include $folder/secret"; start
      inspect | tee findings; run_remedies <findings; inspect; cli -a 'hunter2 "b' config get masterauth`);
    expect(before).not.toContain('hunter');
    expect([after, password]).toEqual([healthy, 'masterauth\nhunter2 "b\n']);
  });

  it('warns if an ACL denies CLIENT PAUSE', () => {
    const [denied, allowed] =
      run(`add_socket; append 'user default on nopass +@all ~* -client'; start; inspect
      cli acl setuser default +client >/dev/null; inspect`);
    expect([denied, allowed]).toEqual([expect.stringMatching(/^warn .*CLIENT PAUSE.* \+client /m), healthy]);
  });

  it('finds a renamed SLAVEOF', () => {
    const [renamed, restored] = run(`add_socket; append 'rename-command SLAVEOF ""'; start; inspect
      sed -i /^rename-command/d "$config"; restart; inspect`);
    expect(renamed).toMatch(/^problem the agent needs the command SLAVEOF, which is renamed/);
    expect(restored).toBe(healthy);
  });

  it('advises no CONFIG SET that Redis would refuse', () => {
    const [before, after] =
      run(`add_socket; append 'rename-command CONFIG ""' 'requirepass hunter2' 'appendonly no'; start
      inspect | tee findings; run_remedies <findings; restart; inspect`);
    expect(before).toMatch(/no masterauth.* needs one restart/);
    expect(before).not.toContain('config set');
    expect(after).toMatch(/^role primary\nwarn .* only in the file starts empty\.\n$/);
  });

  it('keeps the data through its remedies for the directory, the port, replicaof and appendonly', () => {
    const [before = '', after, value] =
      run(`add_socket; append 'appendonly no'; start; cli set key kept >/dev/null
      append 'dir ./' 'port 7000' 'replicaof 127.0.0.1 1'; inspect | tee findings; run_remedies <findings
      is_rewritten() { cli info | grep -c '^aof_rewrite_\\(in_progress\\|scheduled\\):0' | grep -x 2; }
      wait_for is_rewritten; restart; inspect; cli get key`);
    expect(before.match(/ Run: /g)).toHaveLength(4);
    expect([after, value]).toEqual([healthy, 'kept\n']);
  });

  it('puts the socket of a further server below /run/redis if SELinux is enforcing', () => {
    const [facts, refused, advised, after] = run(`getenforce() { echo Enforcing; }
      systemctl() { if grep -qsx RuntimeDirectoryPreserve=yes "/etc/systemd/system/\${4:-}".d/*; then echo yes; fi; }
      append 'port 6380' "pidfile $folder/data/pid"; start; node_discover_servers; echo ---
      parameters=(port=6380 rundir=/run/redis-6380); inspect
      parameters=(port=6380 rundir=/run/redis/6380); inspect | tee findings; run_remedies <findings; restart; inspect`);
    expect(facts).toMatch(/^parameter rundir \/run\/(redis|valkey)\/6380$/m);
    expect(refused).toMatch(/SELinux would not let Redis create one .* to \/run\/redis\/6380/);
    expect(refused).not.toContain('Run:');
    expect(advised).toContain('systemd deletes /run/redis/6380 when redis-server.service stops');
    expect(after).toBe(healthy);
  });
});

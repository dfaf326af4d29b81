// Settings of root that serve other purposes, and that must not break the scripts.
import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { listSshWords } from '../../../src/cli/collect/remote-shell.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { runIsolatedScript } from '../isolated-script.ts';

const workplace = useTemporaryDirectory();

/** Stands in for pcsd and for a proxy, and writes down which of them a client has reached. */
const listener = `import select, socket
servers = {socket.create_server(("127.0.0.1", port)): name for port, name in ((2224, "pcsd"), (3128, "proxy"))}
open("ready", "w").close()
while True:
    for server in select.select(list(servers), [], [])[0]:
        with open("reached", "a") as file:
            print(servers[server], file=file)
        server.accept()[0].close()`;

it.skipIf(!['pcs', 'curl'].every(requireTool) || !requireRoot('the node has its own network'))(
  'pcs bypasses a proxy on every node, and ssh and the package manager use it',
  () => {
    const { plan } = planNodes(renderVrrpPair());
    const output = runIsolatedScript(
      plan,
      'migrate.sh',
      `for directory in /var/lib/pcsd /var/log/pcsd; do mount -t tmpfs none "$directory"; done
python3 -c '${listener}' & wait_for test -e ready
unset NO_PROXY; original_no_proxy=example.com
export https_proxy=http://127.0.0.1:3128
printf '#!/bin/sh\\ncurl -s https://127.0.0.1:2224\\n' >apt-get; chmod +x apt-get; PATH=$PWD:$PATH
log_in() { echo "ssh has $no_proxy" >&2; env -i "PATH=$PATH" "https_proxy=$https_proxy" "\${@:2}"; }
report() { "$@" &>/dev/null || true; sort -u reached; rm reached; }
read_plan; cache_shell_functions_for_nodes; this_node=lb1 KP_SSH=log_in
authenticate=(pcs host auth lb2 addr=127.0.0.1 -u hacluster -p secret)
report "\${authenticate[@]}"
report on_node lb2 "\${authenticate[@]}"
report on_node lb1 node_install_packages pcs pcs
report on_node lb2 node_install_packages pcs pcs
on_node lb2 true 2>&1`,
    );
    expect(output).toBe('pcsd\npcsd\nproxy\nproxy\nssh has example.com\n');
  },
);

describe.skipIf(!requireTool('ssh'))('with RemoteCommand and RequestTTY in ~/.ssh/config', () => {
  /** With -G, ssh checks its arguments and prints its settings, but does not connect. */
  const mockSsh = '#!/bin/sh\n/usr/bin/ssh -G -F config "$@" >settings\n';

  const logInWithScript = (env: Record<string, string>) => {
    const script = `${['run', 'nodes'].map(getScriptPart).join('')}start_shell_on_node lb2`;
    spawnSync('bash', ['--norc', '-c', script], { env, cwd: workplace.path() });
  };

  describe.each([{}, { KP_SSH: 'ssh -p 2222' }])('and the variables %j', (variables) => {
    it.each<[string, (env: Record<string, string>) => unknown]>([
      ['a script', logInWithScript],
      ['collect', (env) => workplace.kp2pcm(['collect', 'lb2'], { env })],
    ])('%s runs its own command without a terminal', async (_, logIn) => {
      workplace.write({ 'bin/ssh': mockSsh, config: 'RemoteCommand tmux attach\nRequestTTY force\n' });
      chmodSync(workplace.path('bin/ssh'), 0o755);
      await logIn({ ...variables, PATH: `${workplace.path('bin')}:/usr/bin:/bin` });
      expect(readFileSync(workplace.path('settings'), 'utf8')).toMatch(/^requesttty (?:false|no)$/m);
    });
  });

  it('ssh accepts the commands that kp2pcm run advises', () => {
    workplace.write({ config: 'RemoteCommand tmux attach\n' });
    const [program = '', ...options] = listSshWords({}, 'ssh');
    const words = ['-G', '-F', workplace.path('config'), ...options, '-t', 'lb2', 'sudo', 'true'];
    expect(spawnSync(program, words).status).toBe(0);
  });
});

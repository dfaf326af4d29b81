import { describe, expect, it } from 'vitest';
import { quoteText } from '../../../src/shell/quote-text.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const plan = getFixturePlan('replicated/redis');
const findFile = 'node_find_config_file keepalived.service';
const writeOptions = (options: string) =>
  `echo ${quoteText(`DAEMON_ARGS="${options}"`)} >/etc/default/keepalived`;
const writeDropIn = (...lines: readonly string[]) => `mkdir /etc/systemd/system/keepalived.service.d
  printf '%s\\n' '[Service]' ${lines.map(quoteText).join(' ')} >/etc/systemd/system/keepalived.service.d/override.conf`;

describe.skipIf(!requireTool('keepalived') || !requireRoot('namespaces'))('rollback.sh', () => {
  it('finds the same configuration file in the options as Keepalived does', () => {
    const lines = [
      '-D --log-facility=0',
      '--dont-fork -S 0',
      '--use-file=/run/a.conf --log-facility=0',
      '--use-file /run/a.conf -p /run/my-file.pid',
      '-f /run/my-first.conf',
      '-f/run/a.conf',
      '-nDf /run/a.conf',
      '--use=/run/a.conf',
      '-f /run/my-first.conf -f /run/a.conf',
    ];
    const compare = (options: string) => `${writeOptions(options)}
      file=$(${findFile}); echo "\${file:-/etc/keepalived/keepalived.conf}"
      { keepalived --config-test ${options} 2>&1 || true; } | sed -n "s/.*Unknown keyword '\\(.*\\)'/\\1/p" | uniq; echo ---`;
    const code = `mount -t tmpfs none /etc/keepalived
      for file in /etc/keepalived/keepalived.conf /run/{a,my-first}.conf; do echo "$file" >"$file"; done
      ${lines.map(compare).join('\n')}`;
    const outputs = splitOutput(runIsolatedScript(plan, 'rollback.sh', code));
    for (const [index, options] of lines.entries()) expect(outputs[index], options).toMatch(/^(\/.+\n)\1$/);
  });

  it.each([
    ['a command in a drop-in', ['ExecStart=', 'ExecStart=/usr/sbin/keepalived -n \\', '  -f /srv/a.conf']],
    [
      'a variable in a drop-in',
      [
        'Environment="FILE=/srv/a.conf" A=b',
        'ExecStart=',
        'ExecStart=/usr/sbin/keepalived --use-file=${FILE}',
      ],
    ],
    ['another file of variables', ['EnvironmentFile=-/run/options']],
  ])('reads %s, also while the unit is masked', (_, lines) => {
    const code = `${writeOptions('-f /srv/unused.conf')}; ${writeDropIn(...lines)}
      printf '%s\\n' "DAEMON_ARGS='--log-file=/run/log -f /srv/a.conf'" '#DAEMON_ARGS=-f/srv/old' >/run/options
      ${findFile}; ln -s /dev/null /etc/systemd/system/keepalived.service; ${findFile}`;
    expect(runIsolatedScript(plan, 'rollback.sh', code)).toBe('/srv/a.conf\n'.repeat(2));
  });
});

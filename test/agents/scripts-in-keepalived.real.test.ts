import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts } from './address-hosts.ts';
import { readFileOrEmpty } from './watching-process.ts';

afterEach(destroyTestHosts);

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))('the real Keepalived', () => {
  it.each([
    ['', '0177'],
    ['umask 022', '0022'],
    ['umask 22', '0026'],
    ['umask IWGRP | IWOTH|IROTH', '0026'],
  ])(
    'with "%s" gives scripts the umask %s, and counts checks that it cannot run as successes',
    async (line, umask) => {
      const host = await createTestHost();
      const file = (name: string) => join(host.folder, name);
      const scripts = {
        bare: 'exit 1\n',
        crlf: '#!/bin/sh\r\nexit 1\r\n',
        master: `#!/bin/sh\numask >${file('umask')}\n`,
        backup: `echo >${file('ran')}\n`,
      };
      for (const [name, text] of Object.entries(scripts)) writeFileSync(file(name), text, { mode: 0o755 });
      // Find out whether Keepalived was built with libmagic. Such a build runs a script without a #! line through the
      // shell, and the kp2pcm agents on the same node then do so too.
      const hasLibmagic = readFileSync('/usr/sbin/keepalived').includes('libmagic');
      const checks = hasLibmagic ? ['crlf'] : ['bare', 'crlf'];
      await host.startKeepalived(`global_defs {\nscript_user root\n${line}\n}
${checks.map((name) => `vrrp_script ${name} {\nscript ${file(name)}\n}`).join('\n')}
vrrp_instance VI_1 {\ninterface eth0\nvirtual_router_id 51\nversion 3\nadvert_int 0.1
virtual_ipaddress {\n198.51.100.1/24\n}\ntrack_script {\n${checks.join('\n')}\n}
notify_master ${file('master')}\nnotify_backup ${file('backup')}\n}\n`);
      for (const name of checks) await host.waitForLogMessage(`VRRP_Script(${name}) succeeded`);
      await expect.poll(() => readFileOrEmpty(file('umask'))).toBe(`${umask}\n`);
      await expect.poll(() => existsSync(file('ran'))).toBe(hasLibmagic);
    },
  );
});

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Round, Sabotage } from './table.ts';

/** Returns the keepalived.conf of each node of a round, by its file name. */
export function writeConfigurations({ priorities, instances }: Round): Record<string, string> {
  const check = 'vrrp_script chk {\nscript /usr/local/bin/chk\ninterval 2\n}\n';
  const head = `global_defs {\nscript_user root\n}\n${instances.some((lines) => lines.includes('chk')) ? check : ''}`;
  const writeInstances = (priority: number): string[] =>
    instances.map(
      (lines, at) =>
        `vrrp_instance VI_${at + 1} {\ninterface eth0\nvirtual_router_id ${51 + at}\npriority ${priority}\n` +
        `virtual_ipaddress {\n192.0.2.${11 + at}/24\n}\n${lines}\n}\n`,
    );
  return Object.fromEntries(
    priorities.map((priority, at) => [`lb${at + 1}.conf`, head + writeInstances(priority).join('')]),
  );
}

/** Edits a script of an output directory. Throws if the sabotage no longer finds its place in the script. */
export function applySabotage(directory: string, { what, script, edit }: Sabotage): void {
  const path = join(directory, script ?? 'migrate.sh');
  const text = readFileSync(path, 'utf8');
  if (edit(text) === text) throw new Error(`This sabotage changes nothing: ${what}`);
  writeFileSync(path, edit(text));
}

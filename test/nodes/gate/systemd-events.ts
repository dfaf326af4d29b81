// The events in which systemd gives Pacemaker no answer about a managed unit.
import { type GateEvent, run } from './event.ts';
import { upgrade } from './maintenance-events.ts';
import { cleanUp, onlyOn } from './service-events.ts';

/** Fails unless systemd re-executes itself during the commands. */
const requireReexec = (commands: string): string => `count() { journalctl _PID=1 | grep -c Reexecuting || :; }
  before=$(count); ${commands}
  for _ in {1..10}; do if (($(count) > before)); then break; fi; sleep 1; done; (($(count) > before))`;

/** A generator holds systemd up for three seconds. systemd then handles SIGTERM first, and drops the waiting calls. */
const reexecAfterPause = `generator=/etc/systemd/system-generators/slow
  printf '#!/bin/sh\\nsleep 3\\n' | install -D /dev/stdin $generator
  systemctl daemon-reload & sleep 1.5; rm $generator; kill -TERM 1; wait`;

const waitUntilMonitorIsDue = `interval=$(cibadmin -Q -A '//primitive[@id="nginx"]//op[@name="monitor"]' | grep -oP ' interval="\\K\\d+')
  grep -q -m 1 nginx.service <(timeout 40 busctl monitor --match member=LoadUnit 2>&-); sleep $((interval - 2))`;

const listStoppedUnits =
  'for unit in nginx pool; do systemctl -q is-active $unit || echo "$unit is stopped"; done';
const slowStart = '/run/systemd/system/pool.service.d/slow.conf';

export const systemdEvents: Readonly<Record<string, GateEvent>> = {
  // The maintainer scripts of each package let systemd re-execute itself.
  'system-upgrade': {
    cause: run(['libc6', 'systemd'].map((name) => requireReexec(upgrade(name))).join('\n')),
    inspection: listStoppedUnits,
    only: onlyOn('both'),
  },
  // Pacemaker before 3.0.1 restarts the healthy nginx. Its check must not take the node out because of that.
  'reexec-during-monitor': {
    cause: run(
      requireReexec(reexecAfterPause),
      `${waitUntilMonitorIsDue}; ${requireReexec(reexecAfterPause)}`,
    ),
    inspection: listStoppedUnits,
    only: onlyOn('active'),
  },
  // If a second run hits Pacemaker's start, the unit stays stopped on that node for five minutes, or until a cleanup.
  'ten-reexecs': {
    cause: run(requireReexec('for _ in {1..10}; do systemctl daemon-reexec; sleep 1.5; done')),
    repair: (pair, node) => pair.takeTurn(() => run(':', cleanUp)(pair, node)),
    inspection: listStoppedUnits,
    only: onlyOn('both'),
  },
  // The probe finds the unit "activating". Pacemaker must give it up within 30 s, and then restarts the unit.
  'refresh-during-start': {
    cause: run(
      ':',
      `printf '[Service]\\nExecStartPre=/bin/sleep 4\\n' | install -D -m 644 /dev/stdin ${slowStart}
      systemctl daemon-reload; systemctl restart --no-block pool; sleep 0.5; rm ${slowStart}
      began=$SECONDS; crm_resource --refresh --resource pool --node "$(uname -n)"
      grep -q -m 1 'stop operation.*pool' <(timeout 100 journalctl -f -n 0 -t pacemaker-controld 2>&-) || :
      echo $((SECONDS - began)) >/run/blocked; crm_resource --wait`,
    ),
    inspection: `awk '$1 >= 30 { print "Pacemaker has waited for " $1 " s" }' /run/blocked`,
    only: onlyOn('other'),
  },
};

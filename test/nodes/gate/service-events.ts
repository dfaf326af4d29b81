// The events that only the managed form has.
import { brokenService, type GateEvent, inTurn, onPeer, run, type Target, takeNodeOut } from './event.ts';
import { earlyVipFile, slowFollowerFile, slowStopFile } from './forms.ts';

export const onlyOn = (target: Target): NonNullable<GateEvent['only']> => ({ target, forms: ['managed'] });

const crashLoop = {
  cause: run('touch /run/api.broken; systemctl kill --signal=KILL api; sleep 12'),
  repair: run('rm /run/api.broken; until systemctl is-active api; do sleep 0.5; done'),
};

/**
 * The command of docs/guide/services.md. Pacemaker can count a start as failed if a cleanup interrupts it. As in an
 * administrator's shell, the cleanup also runs after the wait has timed out, which is a known fault with Pacemaker 3.0.
 */
export const cleanUp = 'set +e; crm_resource --wait --timeout=120; pcs resource cleanup';

const leaveSlowly = inTurn(run(`touch ${slowStopFile}`), takeNodeOut);
const printTroubledStops = "crm_mon -1 | grep -E 'pool.*Stopping|pool.stop' || :";
const printFaultsOfSlowStop = `test ! -e ${slowStopFile} || echo 'pool got no time to stop, or the VIPs waited for it'
  ${printTroubledStops}`;

export const serviceEvents: Readonly<Record<string, GateEvent>> = {
  // The check takes the node out, which it does only after a minute of grace. That stops the slow clone.
  return: {
    ...brokenService,
    cause: run('sleep 50; chmod 0 /var/www/html/index.html'),
    repair: run('chmod 644 /var/www/html/index.html'),
    inspection: `sed -n '/192/s/^/nginx was still starting when the node had /p' ${earlyVipFile}`,
    only: onlyOn('active'),
  },
  'own-restart': {
    cause: run('touch /run/pool.broken; systemctl kill --signal=KILL pool'),
    repair: inTurn(
      run('rm /run/pool.broken; systemctl reset-failed pool'),
      run('systemctl start pool', cleanUp),
    ),
    movedVip: '192.0.2.52',
    finding: /pool/,
    only: onlyOn('active'),
  },
  // The changed attribute stands for any reason to begin a transition.
  'looping-peer': {
    cause: inTurn(
      onPeer(crashLoop.cause),
      run('sleep 3', 'attrd_updater -n other -U $RANDOM; sleep 3'),
      takeNodeOut,
    ),
    repair: onPeer(crashLoop.repair),
    movedVip: '192.0.2.50',
    only: onlyOn('active'),
  },
  // No check tests haproxy, so Keepalived leaves its VIP where it is. The manual has the commands after the repair.
  'broken-follower': {
    cause: run('echo typo >>/etc/haproxy/haproxy.cfg; systemctl kill --signal=KILL haproxy; sleep 15'),
    repair: inTurn(
      run('sed -i /^typo/d /etc/haproxy/haproxy.cfg; systemctl reset-failed haproxy'),
      run('systemctl start haproxy', cleanUp),
    ),
    movedVip: '192.0.2.51',
    only: onlyOn('active'),
  },
  // Pacemaker reloads systemd before its stop, and first asks for the result after 2 s.
  'start-during-recovery': {
    cause: run(
      'systemctl stop pool; sleep 5; systemctl start pool',
      `systemctl stop pool; grep -q -m 1 Reloading <(timeout 25 journalctl -f -n 0 _PID=1 2>&-)
      sleep 1; systemctl start pool`,
    ),
    inspection: printTroubledStops,
    // Keepalived gets its start after 5 s, but the cluster only after its monitor of 15 s. The stop and the start then
    // take 2 s each, and `rise` takes 4 s.
    ceilingMs: 30_000,
    only: onlyOn('both'),
  },
  'ten-restarts': {
    cause: run(
      'for _ in {1..10}; do systemctl try-restart haproxy api pool || :; sleep 3; done 2>/run/refusals',
    ),
    inspection: "cat /run/refusals; journalctl -q --since=-50s -u haproxy | grep 'too quickly' || :",
    only: onlyOn('active'),
  },
  'slow-stop': {
    cause: leaveSlowly,
    disablesNode: true,
    inspection: printFaultsOfSlowStop,
    only: onlyOn('active'),
  },
  // The stop on the peer times out when the VIP returns. After that failure has expired, haproxy must not count as running.
  'slow-follower': {
    cause: inTurn(onPeer(run(`touch ${slowFollowerFile}`)), takeNodeOut),
    disablesNode: true,
    only: onlyOn('active'),
  },
  // Pacemaker must remember an exit that it cannot handle at once. Nobody else starts pool in the cluster.
  'crash-during-stop': {
    cause: inTurn(leaveSlowly, onPeer(run('sleep 4; systemctl kill pool'))),
    repair: onPeer(run('systemctl start pool', ':')),
    inspection: printFaultsOfSlowStop,
    only: onlyOn('other'),
  },
};

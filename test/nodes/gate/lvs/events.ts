// The events of the form `lvs`. Each hits lb1, which has the VIPs before the event and after its repair.
import { run, type Step, takeNodeOut } from '../event.ts';

export interface DirectorEvent {
  readonly cause: Step;
  readonly repair: Step;
  /** New connections may fail for this long, even if they do not with Keepalived. */
  readonly ceilingMs: number;
  /** The checker empties the kernel's table when it ends. MIGRATION.md announces that open connections then break. */
  readonly endsChecker?: true;
  /** True if lb1 keeps the VIPs in the cluster. */
  readonly keepsVips?: true;
}

/** The standard profile stops the four VIPs one after the other, before it starts them. A failback is such a move. */
export const moveCeilingMs = 1000;
/** Keepalived's longest failover time with advert_int 1, and the starts of the four VIPs, which are half of a move. */
const deathCeilingMs = 3600 + moveCeilingMs / 2;

const powerOn: Step = ({ cluster }, node) => cluster.powerOn(node);
const setCables =
  (state: string): Step =>
  ({ cluster }, node) =>
    cluster.runNetworkScript(`ip link set port-${node} ${state}; ip link set port1-${node} ${state}`);
const killParentOf = (unit: string): string => `systemctl kill --kill-who=main --signal=KILL ${unit}`;

export const directorEvents: Readonly<Record<string, DirectorEvent>> = {
  standby: {
    cause: takeNodeOut,
    repair: run('systemctl start keepalived', 'crm_standby --delete'),
    ceilingMs: moveCeilingMs,
  },
  cable: { cause: setCables('down'), repair: setCables('up'), ceilingMs: deathCeilingMs },
  reboot: { cause: (pair, node) => pair.shutDown(node), repair: powerOn, ceilingMs: moveCeilingMs },
  power: { cause: ({ cluster }, node) => cluster.powerOff(node), repair: powerOn, ceilingMs: deathCeilingMs },
  'killed-checker': {
    cause: run(killParentOf('keepalived'), killParentOf('keepalived-checker')),
    repair: run('systemctl start keepalived', ':'),
    // The restarted checker must fill the kernel's table again.
    ceilingMs: 1000,
    endsChecker: true,
    keepsVips: true,
  },
  'stopped-checker': {
    cause: run('systemctl stop keepalived', 'systemctl stop keepalived-checker'),
    repair: run('systemctl start keepalived', 'systemctl restart keepalived-checker'),
    // The check must fail twice, a second apart, so that a restart moves nothing. That takes up to 3 s before the move.
    ceilingMs: 3000 + moveCeilingMs,
    endsChecker: true,
  },
};

// The events of the form `lvs`. Each hits lb1, which has the VIPs before the event and after its repair.
import { run, type Step, takeNodeOut } from '../event.ts';

export interface DirectorEvent {
  readonly cause: Step;
  readonly repair: Step;
  /** The row of MIGRATION.md that announces the downtime of the cause. */
  readonly row: string;
  /** The checker empties the kernel's table when it ends. MIGRATION.md announces that open connections then break. */
  readonly endsChecker?: true;
  /** True if lb1 keeps the VIPs in the cluster. */
  readonly keepsVips?: true;
}

const [plannedMove, death] = ['The active node stops', 'The active node dies'];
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
    row: plannedMove,
  },
  cable: { cause: setCables('down'), repair: setCables('up'), row: 'The active node loses its link' },
  reboot: { cause: (pair, node) => pair.shutDown(node), repair: powerOn, row: plannedMove },
  power: { cause: ({ cluster }, node) => cluster.powerOff(node), repair: powerOn, row: death },
  'killed-checker': {
    cause: run(killParentOf('keepalived'), killParentOf('keepalived-checker')),
    repair: run('systemctl start keepalived', ':'),
    row: plannedMove,
    endsChecker: true,
    keepsVips: true,
  },
  'stopped-checker': {
    cause: run('systemctl stop keepalived', 'systemctl stop keepalived-checker'),
    repair: run('systemctl start keepalived', 'systemctl restart keepalived-checker'),
    row: plannedMove,
    endsChecker: true,
  },
};

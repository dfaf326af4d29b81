// Rare events that a cluster meets over the years. They do not harm Keepalived, so they hit only the migrated pair.
import { pause } from '../harness/live-cluster.ts';
import { followAdvice } from './advice.ts';
import { brokenService, type GateEvent, inTurn, run, type Step } from './event.ts';
import { getPeer } from './forms.ts';

const repairAsAdvised =
  (describeFinding: (node: string) => string): Step =>
  async (pair, node) => {
    if (!pair.isMigrated) return;
    const { stdout } = await pair.runStoredScript(node, 'check.sh');
    await followAdvice(pair, node, stdout, new RegExp(describeFinding(node)));
  };

const cibDirectory = '/var/lib/pacemaker/cib';

/** After one failed write, Pacemaker no longer saves the CIB, even when the disk has room again. */
const fullDisk: GateEvent = {
  cause: run(
    ':',
    `mount -t tmpfs -o size=4k tmpfs ${cibDirectory}; fallocate -l 4k ${cibDirectory}/filler
    crm_attribute --node "$(uname -n)" --name disk --update full; sleep 3; umount ${cibDirectory}
    crm_attribute --node "$(uname -n)" --name disk --update "freed-$RANDOM"`,
  ),
  inspection: `grep -qF "$(crm_attribute --node "$(uname -n)" --name disk --query --quiet)" ${cibDirectory}/cib.xml ||
    echo 'the last change is not on the disk'`,
};

/** Holds up the process that would run the next notify scripts, and kills its process group as Pacemaker does. */
const killNextNotification = `cd /run/resource-agents/kp2pcm-notify/notify-VI_1; exec 9>turn; flock 9
  for _ in {1..900}; do if runner=$(pgrep --newest -fx 'flock 9'); then break; fi; sleep 0.1; done
  sleep 1; kill -KILL -- "-$(ps -o pgid= "$runner" | xargs)"`;

export const longTermEvents: Readonly<Record<string, GateEvent>> = {
  // A tool for configuration management starts Keepalived again. It hears no adverts, and so becomes MASTER.
  keepalived: {
    cause: run(':', 'systemctl unmask keepalived; systemctl enable --now keepalived; sleep 3'),
    repair: async (pair, node) => {
      // An administrator repairs one node after the other.
      await pair.takeTurn(() => repairAsAdvised((name) => `Keepalived runs on ${name}`)(pair, node));
      await run(':', 'systemctl mask keepalived')(pair, node);
    },
    hasLongNeighbourCache: true,
  },
  'full-disk': { ...fullDisk, only: { target: 'active', forms: ['default', 'quorum', 'two-links'] } },
  // A cluster that the administrator has created lacks the service that saves the CIB again.
  'full-disk-without-service': {
    ...fullDisk,
    cause: inTurn(run(':', 'systemctl stop kp2pcm-own-address'), fullDisk.cause),
    repair: inTurn(
      repairAsAdvised((node) => `${node}.* no longer saves`),
      run(':', 'systemctl start kp2pcm-own-address'),
    ),
    only: { target: 'active', forms: ['default'] },
  },
  // The node takes over, and must run notify_master although the process for that has been killed.
  'killed-agent': {
    cause: (pair, node) =>
      Promise.all([
        run(':', killNextNotification)(pair, node),
        pause(1000).then(() => brokenService.cause(pair, getPeer(node))),
      ]),
    repair: (pair, node) => brokenService.repair(pair, getPeer(node)),
    comparesRole: true,
    only: { target: 'other', forms: ['quorum', 'two-links'] },
  },
};

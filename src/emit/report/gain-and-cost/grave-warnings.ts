import type { WarningEffect } from '../../../../grammar/source/diagnostic.ts';
import { nodeRiskFindings } from '../../../keepalived/node-risk-findings.ts';
import type { RiskKind } from './risk-kinds.ts';

interface GraveWarning {
  readonly code: string;
  /** If the code covers several cases, the row applies only to the warnings with this effect. */
  readonly effect?: WarningEffect;
  readonly kind: RiskKind;
  /** True if the migration causes the risk, and false if Keepalived has it too. */
  readonly isNew: boolean;
  readonly text: string;
  /** True if the verdict quotes the first line of the warning, which must then have no text of the configuration. */
  readonly isQuoted?: true;
}

/** The warnings that decide the verdict. */
export const graveWarnings: readonly GraveWarning[] = [
  {
    code: 'KP691',
    kind: 'owned-by-product',
    isNew: true,
    isQuoted: true,
    text: 'migrate.sh cannot take over from a Keepalived that a product or a container starts.',
  },
  {
    code: 'KP692',
    kind: 'unsupported-system',
    isNew: true,
    isQuoted: true,
    text: 'migrate.sh needs systemd, pcs 0.10.8 or later, and a Corosync of its own.',
  },
  {
    code: 'KP695',
    kind: 'refused-by-preflight',
    isNew: true,
    text: 'migrate.sh stops before any change, because of something that kp2pcm collect has found on a node.',
  },
  ...Object.values(nodeRiskFindings).map(
    ({ code, title }): GraveWarning => ({
      code,
      kind: 'refused-by-preflight',
      isNew: true,
      text: `migrate.sh stops if ${title}.`,
    }),
  ),
  {
    code: 'KP690',
    kind: 'managed-by-tool',
    isNew: true,
    isQuoted: true,
    text: 'A tool that manages Keepalived can start it beside Pacemaker. Change that tool before the cutover.',
  },
  {
    code: 'KP693',
    kind: 'file-missing',
    isNew: false,
    text: 'A script or a program is missing, so a check or an action does not work as configured today.',
  },
  {
    code: 'KP680',
    kind: 'file-missing',
    isNew: false,
    text: 'An included file is missing on a node, so neither Keepalived nor the plan has its settings.',
  },
  {
    code: 'KP382',
    effect: 'failover-is-lost',
    kind: 'failover-lost',
    isNew: true,
    text: 'A script gives up the VIPs by stopping Keepalived. With Pacemaker that moves nothing, so the VIPs stay on a node whose service has failed.',
  },
  {
    code: 'KP382',
    effect: 'only-weight-counts',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'A check gives up the VIPs by stopping Keepalived. With Pacemaker only its weight counts, which may be too small to move the VIPs.',
  },
  {
    code: 'KP382',
    effect: 'vips-fail-back',
    kind: 'vips-move-differently',
    isNew: true,
    text: 'A check stops Keepalived, which kept the VIPs off that node until somebody started it again. With Pacemaker they fail back as soon as the check succeeds.',
  },
  {
    code: 'KP730',
    kind: 'failover-lost',
    isNew: true,
    text: 'A job or systemd gives up the VIPs by stopping Keepalived. With Pacemaker, they stay on a node whose service has failed.',
  },
  {
    code: 'KP731',
    kind: 'return-lost',
    isNew: true,
    text: 'A stopped Keepalived is started again today, but a standby lasts. After one short failure on each node, the VIPs stay down.',
  },
  {
    code: 'KP732',
    kind: 'managed-by-tool',
    isNew: true,
    text: 'A job can start Keepalived beside Pacemaker.',
  },
  {
    code: 'KP733',
    kind: 'failover-broken-today',
    isNew: false,
    text: 'A check fails without the peer of DRBD, so the VIPs go down when either node dies. The migration does not fix that.',
  },
  {
    code: 'KP734',
    kind: 'failover-broken-today',
    isNew: false,
    text: 'A script that should give up the VIPs has no valid #! line. The migration does not fix that.',
  },
  {
    code: 'KP735',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'A weight leaves the VIPs on a node whose managed service cannot run.',
  },
  {
    code: 'KP383',
    effect: 'failover-is-lost',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'With nopreempt, a script that restarts Keepalived gives up the VIPs. With Pacemaker that moves nothing.',
  },
  {
    code: 'KP615',
    kind: 'failover-lost',
    isNew: true,
    text: 'A weight that causes a failover today moves neither the primary nor its VIPs.',
  },
  {
    code: 'KP304',
    effect: 'failover-is-lost',
    kind: 'failover-lost',
    isNew: true,
    text: 'A weight moves the VIPs today, because the other node has no nopreempt. With Pacemaker, they stay on a node whose check fails.',
  },
  {
    code: 'KP037',
    kind: 'setting-lost',
    isNew: true,
    text: 'The plan has an empty value in place of a variable from the environment of Keepalived.',
  },
  {
    code: 'KP470',
    kind: 'vips-down',
    isNew: true,
    text: 'Unrelated hosts become one cluster with one quorum, so a failure of some can stop the VIPs of the others.',
  },
  {
    code: 'KP210',
    kind: 'failover-lost',
    isNew: true,
    text: 'A unicast peer is not among the nodes. The cluster cannot fail over to it, and its Keepalived would claim the VIPs after the cutover.',
  },
  {
    code: 'KP384',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'A notify_down script probably gives up the VIPs by stopping Keepalived. With Pacemaker that moves nothing.',
  },
  {
    code: 'KP380',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'Pacemaker may monitor a unit that stays active when the service has failed.',
  },
  {
    code: 'KP358',
    effect: 'problem-remains',
    kind: 'failover-broken-today',
    isNew: false,
    text: 'A notify script stops a service that a check tests, so that check fails on the standby nodes. The migration does not fix that.',
  },
  {
    code: 'KP356',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'A check succeeds only on the node that already runs its service.',
  },
  {
    code: 'KP572',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'A script may need Keepalived, which no longer runs after the migration.',
  },
  {
    code: 'KP310',
    kind: 'failover-lost',
    isNew: true,
    text: 'The cluster does not run some notify scripts, so their part of a failover is missing.',
  },
  {
    code: 'KP578',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'kp2pcm.yaml replaces a script, but no resource does the work of some of its commands.',
  },
  {
    code: 'KP715',
    kind: 'service-maybe-down',
    isNew: true,
    text: 'A meta attribute in kp2pcm.yaml keeps Pacemaker from starting a service, so nothing starts it after a reboot.',
  },
  {
    code: 'KP721',
    kind: 'service-maybe-down',
    isNew: true,
    text: 'The cluster runs a unit that the node itself needs. A node in standby can lose its logins, its network or its firewall.',
  },
  {
    code: 'KP386',
    kind: 'vips-down',
    isNew: true,
    text: 'A check tests whether Keepalived is running, so it can fail on all nodes after the cutover.',
  },
  {
    code: 'KP383',
    kind: 'vips-down',
    isNew: true,
    text: 'A script can start Keepalived beside Pacemaker. Both then add and remove the VIPs.',
  },
  {
    code: 'KP600',
    kind: 'data-at-risk',
    isNew: true,
    text: 'A script changes the role of data that the cluster promotes too. That can leave two primaries.',
  },
  {
    code: 'KP634',
    kind: 'failover-lost',
    isNew: true,
    text: 'Nothing would promote a server that a script promotes today. It stays a replica after a failover.',
  },
  {
    code: 'KP635',
    kind: 'failover-maybe-lost',
    isNew: true,
    text: 'The VIPs of an instance follow another server than the one that its script promotes today.',
  },
  {
    code: 'KP636',
    kind: 'vips-down',
    isNew: true,
    text: 'A script powers off another machine. Under Pacemaker, each move can cut the power of a healthy node, also in the drill.',
  },
  {
    code: 'KP637',
    kind: 'data-at-risk',
    isNew: true,
    text: 'A script fences the other node today. The cluster does not run it, and has no fencing of its own.',
  },
  {
    code: 'KP604',
    kind: 'data-at-risk',
    isNew: true,
    text: 'Pacemaker and another program both choose the primary. They can choose different nodes.',
  },
  {
    code: 'KP602',
    kind: 'data-maybe-at-risk',
    isNew: true,
    text: 'The scripts cannot check the replication of a resource that the cluster promotes.',
  },
];

import type { ElectionScenario } from './play-story.ts';
import {
  bfdTimers,
  buildConfigsWithPriorities,
  buildTrackFileBlock,
  buildVrrpInstanceBlock,
  buildVrrpScriptBlock,
  createCheckFailureEvent,
  createCheckRecoveryEvent,
  createLinkDownEvent,
  createLinkUpEvent,
  createNodeCrashEvent,
  createNodeShutdownEvent,
  createNodeStartEvent,
  createTrackFileWriteEvent,
  globalDefsBlock,
  longScriptTimeout,
  startBothNodes,
  startThreeNodes,
} from './story-words.ts';

const weightedFile: ElectionScenario = {
  name: 'the value of a tracked file times its weight is added to the priority',
  nodes: buildConfigsWithPriorities(
    [110, 100],
    buildTrackFileBlock('amount', 'weight -1'),
    'track_file {\n    amount\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createTrackFileWriteEvent('n1', 20),
      createTrackFileWriteEvent('n1', 254),
      createTrackFileWriteEvent('n2', 300),
      createTrackFileWriteEvent('n1', 253),
      createTrackFileWriteEvent('n2', -30),
    ],
  ],
};

const defaultFile: ElectionScenario = {
  name: 'without a weight the value of a tracked file is added to the priority, and -254 causes FAULT',
  nodes: buildConfigsWithPriorities(
    [110, 100],
    buildTrackFileBlock('amount'),
    'track_file {\n    amount\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createTrackFileWriteEvent('n2', 17),
      createTrackFileWriteEvent('n1', 9),
      createTrackFileWriteEvent('n1', -254),
      createTrackFileWriteEvent('n2', -300),
      createTrackFileWriteEvent('n1', 0),
    ],
  ],
};

const zeroWeightFile: ElectionScenario = {
  name: 'a tracked file of weight 0 causes FAULT unless it contains 0',
  nodes: buildConfigsWithPriorities(
    [110, 100],
    buildTrackFileBlock('amount', 'weight 0'),
    'track_file {\n    amount\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createTrackFileWriteEvent('n1', 1),
      createTrackFileWriteEvent('n2', -5),
      createTrackFileWriteEvent('n1', 0),
      createTrackFileWriteEvent('n2', 0),
    ],
  ],
};

const buildTrackedProcessDefinition = (name: string, lines = '') =>
  `vrrp_track_process ${name} {\n  process kp2pcm-no-such-process\n  ${lines}\n}\n`;
const buildTrackProcessBlock = (name: string) => `track_process {\n    ${name}\n  }`;

/**
 * A scenario in which the tracked process never runs. A process that starts or stops cannot be tested, because
 * Keepalived gets no process events inside a network namespace.
 */
const deadProcess: ElectionScenario = {
  name: 'a tracked process that does not run causes FAULT',
  nodes: {
    n1: `${globalDefsBlock}${buildTrackedProcessDefinition('service')}${buildVrrpInstanceBlock(1, `priority 150\n  ${buildTrackProcessBlock('service')}`)}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 100')}`,
  },
  sequences: [
    [
      createCheckFailureEvent('n1', 'service', 'process'),
      ...startBothNodes,
      createNodeCrashEvent('n2'),
      createNodeStartEvent('n2'),
    ],
  ],
};

const weightedProcess: ElectionScenario = {
  name: 'a tracked process that does not run subtracts its negative weight, and does not add its positive weight',
  nodes: {
    n1: `${globalDefsBlock}${buildTrackedProcessDefinition('minus', 'weight -60')}${buildVrrpInstanceBlock(1, `priority 150\n  ${buildTrackProcessBlock('minus')}`)}`,
    n2: `${globalDefsBlock}${buildTrackedProcessDefinition('plus', 'weight 20')}${buildVrrpInstanceBlock(1, `priority 100\n  ${buildTrackProcessBlock('plus')}`)}`,
    n3: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 110')}`,
  },
  sequences: [
    [
      createCheckFailureEvent('n1', 'minus', 'process'),
      createCheckFailureEvent('n2', 'plus', 'process'),
      ...startThreeNodes,
      createNodeCrashEvent('n3'),
      createNodeShutdownEvent('n2'),
    ],
  ],
};

const buildBfdInstanceBlock = (lines = '') =>
  `bfd_instance far {\n  neighbor_ip 192.0.2.254\n  ${bfdTimers}\n  ${lines}\n}\n`;

const bfdSessionDown: ElectionScenario = {
  name: 'a BFD session that is down causes FAULT',
  nodes: buildConfigsWithPriorities([150, 100], buildBfdInstanceBlock(), 'track_bfd {\n    far\n  }'),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'far', 'bfd'),
      createCheckFailureEvent('n2', 'far', 'bfd'),
      createCheckRecoveryEvent('n1', 'far', 'bfd'),
    ],
  ],
};

const weightedSession: ElectionScenario = {
  name: 'a BFD session with a negative weight lowers the priority while it is down',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildBfdInstanceBlock('weight -60'),
    'track_bfd {\n    far\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'far', 'bfd'),
      createCheckFailureEvent('n2', 'far', 'bfd'),
      createCheckRecoveryEvent('n1', 'far', 'bfd'),
    ],
  ],
};

const restartWithFailingCheck = [
  createNodeCrashEvent('n1'),
  createCheckFailureEvent('n1', 'chk'),
  createNodeStartEvent('n1'),
  createCheckRecoveryEvent('n1', 'chk'),
];

const returningScript: ElectionScenario = {
  name: 'a restarted node does not take the VIP before its slow check has succeeded',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    `vrrp_script chk {\n  script "/bin/sh -c 'sleep 2; test -e @DIR@/chk'"\n  interval 3\n  ${longScriptTimeout}\n}\n`,
    'track_script {\n    chk\n  }',
  ),
  sequences: [[createNodeStartEvent('n2'), createNodeStartEvent('n1'), ...restartWithFailingCheck]],
};

const returningWeights: ElectionScenario = {
  name: 'a restarted node does not take the VIP before the weight of its failing check applies',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildVrrpScriptBlock('chk', 'weight -60'),
    'track_script {\n    chk\n  }',
  ),
  sequences: [[...startBothNodes, ...restartWithFailingCheck]],
};

const returningFile: ElectionScenario = {
  name: 'a restarted node reads its tracked files before it takes the VIP',
  nodes: buildConfigsWithPriorities(
    [110, 100],
    buildTrackFileBlock('amount', 'weight -1'),
    'track_file {\n    amount\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createNodeCrashEvent('n1'),
      createTrackFileWriteEvent('n1', 20),
      createNodeStartEvent('n1'),
      createTrackFileWriteEvent('n1', 0),
    ],
  ],
};

const returningSession: ElectionScenario = {
  name: 'a restarted node does not take the VIP while its BFD session is down',
  nodes: buildConfigsWithPriorities([150, 100], buildBfdInstanceBlock(), 'track_bfd {\n    far\n  }'),
  sequences: [
    [
      ...startBothNodes,
      createNodeCrashEvent('n1'),
      createCheckFailureEvent('n1', 'far', 'bfd'),
      createNodeStartEvent('n1'),
      createCheckRecoveryEvent('n1', 'far', 'bfd'),
    ],
  ],
};

const returningLink: ElectionScenario = {
  name: 'a restarted node does not take the VIP while its link is down',
  nodes: buildConfigsWithPriorities([150, 100], '', ''),
  sequences: [
    [
      ...startBothNodes,
      createNodeCrashEvent('n1'),
      createLinkDownEvent('n1'),
      createNodeStartEvent('n1'),
      createLinkUpEvent('n1'),
    ],
  ],
};

/** Returns a vrrp_script block that runs `service haproxy status`, with the stub in the node's directory. */
const buildHaproxyCheckBlock = (interval: number) =>
  `vrrp_script haproxy {\n  script "/bin/sh -c 'PATH=@DIR@:/usr/bin:/bin; service haproxy status'"\n  interval ${interval}\n  ${longScriptTimeout}\n}\n`;
const buildHaproxyNotifyLine = (event: string, verb: string) =>
  `notify_${event} "/bin/sh -c 'PATH=@DIR@:/usr/bin:/bin; service haproxy ${verb}'"`;
const trackHaproxyBlock = 'track_script {\n    haproxy\n  }';
const startHaproxyOnMaster = buildHaproxyNotifyLine('master', 'start');

const buildHaproxyOnMasterScenario = (
  name: string,
  interval: number,
  advert: string,
  sequences: ElectionScenario['sequences'],
): ElectionScenario => {
  const buildNodeConfig = (priority: number) =>
    `${globalDefsBlock}${buildHaproxyCheckBlock(interval)}${buildVrrpInstanceBlock(1, `priority ${priority}\n  ${trackHaproxyBlock}\n  ${startHaproxyOnMaster}\n  ${buildHaproxyNotifyLine('backup', 'stop')}`, advert)}`;
  return { name, nodes: { n1: buildNodeConfig(150), n2: buildNodeConfig(100) }, sequences };
};

const stoppedInBackup = buildHaproxyOnMasterScenario(
  'a backup whose notify_backup stops the checked service never takes over',
  2,
  '0.25',
  [[createNodeStartEvent('n1'), createNodeStartEvent('n2'), createNodeCrashEvent('n1')]],
);

const stoppedAtStart = buildHaproxyOnMasterScenario(
  'no node becomes master if notify_backup stops the checked service and the check fails before the election',
  1,
  '1',
  [[...startBothNodes, createCheckRecoveryEvent('n1', 'haproxy')]],
);

const stoppedInFault: ElectionScenario = {
  name: 'a node whose notify_fault stops the checked service stays in FAULT after its link returns',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildHaproxyCheckBlock(1),
    `${trackHaproxyBlock}\n  ${startHaproxyOnMaster}\n  ${buildHaproxyNotifyLine('fault', 'stop')}`,
  ),
  sequences: [
    [...startBothNodes, createLinkDownEvent('n2'), createLinkUpEvent('n2'), createNodeCrashEvent('n1')],
  ],
};

/**
 * Election scenarios with tracked files, processes and BFD sessions. They also cover how a node evaluates its checks
 * just after it starts, and notify scripts that stop a tracked service.
 */
export const trackingScenarios: readonly ElectionScenario[] = [
  returningScript,
  returningWeights,
  returningFile,
  returningSession,
  returningLink,
  weightedFile,
  defaultFile,
  zeroWeightFile,
  deadProcess,
  weightedProcess,
  bfdSessionDown,
  weightedSession,
  stoppedInBackup,
  stoppedAtStart,
  stoppedInFault,
];

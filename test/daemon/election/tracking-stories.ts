import type { Story } from './play-story.ts';
import {
  both,
  dies,
  down,
  fails,
  file,
  head,
  instance,
  leaves,
  nodes,
  recovers,
  returns,
  script,
  three,
  up,
  writes,
} from './story-words.ts';

const files: Story = {
  name: 'the value of a file times its weight is added',
  nodes: nodes([110, 100], file('amount', 'weight -1'), 'track_file {\n    amount\n  }'),
  sequences: [
    [...both, writes('n1', 20), writes('n1', 254), writes('n2', 300), writes('n1', 253), writes('n2', -30)],
  ],
};

const defaultFile: Story = {
  name: 'without a weight a file counts as it is, and -254 is a fault',
  nodes: nodes([110, 100], file('amount'), 'track_file {\n    amount\n  }'),
  sequences: [
    [...both, writes('n2', 17), writes('n1', 9), writes('n1', -254), writes('n2', -300), writes('n1', 0)],
  ],
};

const hardFile: Story = {
  name: 'a file of weight 0 must hold 0',
  nodes: nodes([110, 100], file('amount', 'weight 0'), 'track_file {\n    amount\n  }'),
  sequences: [[...both, writes('n1', 1), writes('n2', -5), writes('n1', 0), writes('n2', 0)]],
};

const processText = (name: string, lines = '') =>
  `vrrp_track_process ${name} {\n  process kp2pcm-no-such-process\n  ${lines}\n}\n`;
const tracking = (name: string) => `track_process {\n    ${name}\n  }`;

/**
 * A scenario in which the tracked process never runs. A process that starts or stops cannot be tested, because
 * Keepalived gets no process events inside a network namespace.
 */
const deadProcess: Story = {
  name: 'a process that does not run is a fault',
  nodes: {
    n1: `${head}${processText('service')}${instance(1, `priority 150\n  ${tracking('service')}`)}`,
    n2: `${head}${instance(1, 'priority 100')}`,
  },
  sequences: [[fails('n1', 'service', 'process'), ...both, dies('n2'), returns('n2')]],
};

const weightedProcess: Story = {
  name: 'the negative weight of a process counts while it does not run, a positive one while it does',
  nodes: {
    n1: `${head}${processText('minus', 'weight -60')}${instance(1, `priority 150\n  ${tracking('minus')}`)}`,
    n2: `${head}${processText('plus', 'weight 20')}${instance(1, `priority 100\n  ${tracking('plus')}`)}`,
    n3: `${head}${instance(1, 'priority 110')}`,
  },
  sequences: [
    [fails('n1', 'minus', 'process'), fails('n2', 'plus', 'process'), ...three, dies('n3'), leaves('n2')],
  ],
};

const bfd = (lines = '') =>
  `bfd_instance far {\n  neighbor_ip 192.0.2.254\n  min_rx 100\n  min_tx 100\n  ${lines}\n}\n`;

const session: Story = {
  name: 'a BFD session that is down is a fault',
  nodes: nodes([150, 100], bfd(), 'track_bfd {\n    far\n  }'),
  sequences: [[...both, fails('n1', 'far', 'bfd'), fails('n2', 'far', 'bfd'), recovers('n1', 'far', 'bfd')]],
};

const weightedSession: Story = {
  name: 'a BFD session with a weight takes from the priority while it is down',
  nodes: nodes([150, 100], bfd('weight -60'), 'track_bfd {\n    far\n  }'),
  sequences: [[...both, fails('n1', 'far', 'bfd'), fails('n2', 'far', 'bfd'), recovers('n1', 'far', 'bfd')]],
};

const bad = [dies('n1'), fails('n1', 'chk'), returns('n1'), recovers('n1', 'chk')];

const returningScript: Story = {
  name: 'a node that returns takes no address before its check is good, however long that takes',
  nodes: nodes(
    [150, 100],
    `vrrp_script chk {\n  script "/bin/sh -c 'sleep 2; test -e @DIR@/chk'"\n  interval 3\n  timeout 3\n}\n`,
    'track_script {\n    chk\n  }',
  ),
  sequences: [[returns('n2'), returns('n1'), ...bad]],
};

const returningWeights: Story = {
  name: 'a node that returns takes no address on the strength of a weight that it is about to lose',
  nodes: nodes([150, 100], script('chk', 'weight -60'), 'track_script {\n    chk\n  }'),
  sequences: [[...both, ...bad]],
};

const returningFile: Story = {
  name: 'a node that returns has read its files before it takes an address',
  nodes: nodes([110, 100], file('amount', 'weight -1'), 'track_file {\n    amount\n  }'),
  sequences: [[...both, dies('n1'), writes('n1', 20), returns('n1'), writes('n1', 0)]],
};

const returningSession: Story = {
  name: 'a node that returns takes no address while its BFD session is down',
  nodes: nodes([150, 100], bfd(), 'track_bfd {\n    far\n  }'),
  sequences: [[...both, dies('n1'), fails('n1', 'far', 'bfd'), returns('n1'), recovers('n1', 'far', 'bfd')]],
};

const returningLink: Story = {
  name: 'a node that returns without a link takes no address',
  nodes: nodes([150, 100], '', ''),
  sequences: [[...both, dies('n1'), down('n1'), returns('n1'), up('n1')]],
};

/**
 * Returns a vrrp_script block that runs `service haproxy status`. `service` is a stub shell function here: it reports
 * haproxy as running if a marker file exists.
 */
const haproxy = (interval: number) =>
  `vrrp_script haproxy {\n  script "/bin/sh -c 'service() (test -e @DIR@/haproxy); service haproxy status'"\n  interval ${interval}\n}\n`;
const does = (event: string, verb: string, command: string) =>
  `notify_${event} "/bin/sh -c 'service() (${command} @DIR@/haproxy); service haproxy ${verb}'"`;
const tracked = 'track_script {\n    haproxy\n  }';
const starts = does('master', 'start', 'touch');

const serviceOfMaster = (
  name: string,
  interval: number,
  advert: string,
  sequences: Story['sequences'],
): Story => {
  const node = (priority: number) =>
    `${head}${haproxy(interval)}${instance(1, `priority ${priority}\n  ${tracked}\n  ${starts}\n  ${does('backup', 'stop', 'rm -f')}`, advert)}`;
  return { name, nodes: { n1: node(150), n2: node(100) }, sequences };
};

const stoppedInBackup = serviceOfMaster(
  'a backup that stops the service of its check never takes over',
  2,
  '0.25',
  [[returns('n1'), returns('n2'), dies('n1')]],
);

const stoppedAtStart = serviceOfMaster('with a quick check no node becomes master at all', 1, '1', [
  [...both, recovers('n1', 'haproxy')],
]);

const stoppedInFault: Story = {
  name: 'a node that stops the service of its check in FAULT stays there when its link is back',
  nodes: nodes([150, 100], haproxy(1), `${tracked}\n  ${starts}\n  ${does('fault', 'stop', 'rm -f')}`),
  sequences: [[...both, down('n2'), up('n2'), dies('n1')]],
};

/**
 * Election scenarios with tracked files, processes and BFD sessions. They also cover how a node evaluates its checks
 * just after it starts, and notify scripts that stop a tracked service.
 */
export const trackingStories: readonly Story[] = [
  returningScript,
  returningWeights,
  returningFile,
  returningSession,
  returningLink,
  files,
  defaultFile,
  hardFile,
  deadProcess,
  weightedProcess,
  session,
  weightedSession,
  stoppedInBackup,
  stoppedAtStart,
  stoppedInFault,
];

import { buildInstanceBlock, type ReleaseCase, type ValueGetter } from './release-case.ts';

const buildVrrpScriptBlock = (lines: string) => `vrrp_script chk {\nscript "/usr/bin/chk"\n${lines}\n}\n`;
const weightWithoutKeyword = buildInstanceBlock('track_script {\nchk 5\n}');

const getScriptArguments: ValueGetter = ({ scripts: [first] }) => first?.argv;
const getScriptIntervalMs: ValueGetter = ({ scripts: [first] }) => first?.intervalMs;
const listTrackScriptWeights: ValueGetter = ({ instances: [first] }) =>
  first?.trackScripts.map(({ weight, reverse }) => [weight, reverse]);
const getScriptUser: ValueGetter = ({ scripts: [first] }) => first?.user?.user;

/** Test cases for how each Keepalived release interprets `vrrp_script` and `track_script`. */
export const scriptCases: readonly ReleaseCase[] = [
  // This case tests a command in double quotes.
  ['run: 1.2.19', '1.2.19', buildVrrpScriptBlock('interval 2'), getScriptArguments, ['/usr/bin/chk'], []],
  // These cases test unusual values for the interval of a vrrp_script.
  ['run: 2.2.7', '2.3.1', buildVrrpScriptBlock('interval 0.5'), getScriptIntervalMs, 1000, ['KP107']],
  ['run: 2.3.3', '2.3.2', buildVrrpScriptBlock('interval 0.5'), getScriptIntervalMs, 500, []],
  ['run: 2.3.3', '2.3.4', buildVrrpScriptBlock('interval 0'), getScriptIntervalMs, 1000, ['KP107']],
  ['run: 2.3.3', '2.3.4', buildVrrpScriptBlock('interval 2s'), getScriptIntervalMs, 2, ['KP107']],
  // These cases test how the command of a vrrp_script is split into arguments, its default user, and init_fail.
  [
    'run: 1.2.19, 1.3.9',
    '1.3.9',
    'vrrp_script c {\nscript "/usr/bin/chk a > b"\n}',
    getScriptArguments,
    ['/bin/sh', '-c', '/usr/bin/chk a > b'],
    [],
  ],
  [
    'run: 1.2.19, 1.3.9',
    '1.3.9',
    'vrrp_script c {\nscript "/usr/bin/chk -a  b"\n}',
    getScriptArguments,
    ['/usr/bin/chk', '-a', 'b'],
    [],
  ],
  [
    'source: 2.0.6',
    '2.0.5',
    'vrrp_script c {\nscript "/usr/bin/chk \'a b\'"\n}',
    getScriptArguments,
    ['/usr/bin/chk', "'a", "b'"],
    [],
  ],
  [
    'run: 2.0.10',
    '2.0.6',
    'vrrp_script c {\nscript "/usr/bin/chk \'a b\'"\n}',
    getScriptArguments,
    ['/usr/bin/chk', 'a b'],
    [],
  ],
  [
    'run: 2.2.7',
    '2.3.1',
    'vrrp_script c {\nscript "/usr/bin/chk a\\\\\\\\b"\n}',
    getScriptArguments,
    ['/usr/bin/chk', 'a\\b'],
    [],
  ],
  [
    'run: 2.3.3',
    '2.3.2',
    'vrrp_script c {\nscript "/usr/bin/chk a\\\\\\\\b"\n}',
    getScriptArguments,
    ['/usr/bin/chk', 'a\\\\b'],
    [],
  ],
  [
    'run: 2.3.4, 2.4.3',
    '2.3.4',
    'vrrp_script c {\nscript /bin/true\n}',
    getScriptArguments,
    ['/bin/true'],
    ['KP151'],
  ],
  ['run: 2.2.7', '2.2.7', 'vrrp_script c {\nscript /bin/true\n}', getScriptArguments, ['/bin/true'], []],
  [
    'run: 2.2.7',
    '2.2.7',
    'vrrp_script c {\nscript "/usr/bin/pg_isready -q"\n}',
    getScriptArguments,
    ['/usr/bin/pg_isready', '-q'],
    ['KP151'],
  ],
  ['source: 1.3.0', '1.2.24', buildVrrpScriptBlock(''), getScriptUser, 'root', []],
  ['source: 1.3.0', '1.3.9', buildVrrpScriptBlock(''), getScriptUser, undefined, []],
  ['run: 1.4.5', '1.4.5', buildVrrpScriptBlock('init_fail'), getScriptIntervalMs, 1000, ['KP152']],
  ['run: 2.0.20', '2.0.20', buildVrrpScriptBlock('init_fail'), getScriptIntervalMs, 1000, []],
  // These cases test the weight of a track_script entry.
  [
    'run: 1.3.9',
    '1.3.9',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight 254\n}'),
    listTrackScriptWeights,
    [[254, false]],
    [],
  ],
  [
    'run: 2.2.7',
    '2.2.7',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight 254\n}'),
    listTrackScriptWeights,
    [[253, false]],
    ['KP107'],
  ],
  [
    'source: 2.0.18',
    '2.0.17',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight 5 reverse\n}'),
    listTrackScriptWeights,
    [[5, false]],
    [],
  ],
  [
    'run: 2.0.19',
    '2.0.19',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight 5 reverse\n}'),
    listTrackScriptWeights,
    [[5, true]],
    [],
  ],
  [
    'run: 1.3.9, 1.4.5',
    '2.0.17',
    buildVrrpScriptBlock('weight -5') + weightWithoutKeyword,
    listTrackScriptWeights,
    [[-5, false]],
    ['KP116'],
  ],
  [
    'source: 2.0.18',
    '2.0.18',
    buildVrrpScriptBlock('weight -5') + weightWithoutKeyword,
    listTrackScriptWeights,
    [],
    ['KP116'],
  ],
  // These cases test a track_script block that lists the same script twice.
  [
    'run: 1.4.5',
    '1.4.5',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight -20\nchk weight -30\n}'),
    listTrackScriptWeights,
    [
      [-20, false],
      [-30, false],
    ],
    [],
  ],
  [
    'run: 2.2.7',
    '2.0.0',
    buildVrrpScriptBlock('') + buildInstanceBlock('track_script {\nchk weight -20\nchk weight -30\n}'),
    listTrackScriptWeights,
    [[-20, false]],
    ['KP108'],
  ],
];

// What Pacemaker's tools and systemctl answer on lb1, a node of a pair. nodes/live/real-answers.test.ts compares these
// tables with the real programs, and real-answers.real.test.ts with the stubs, which imitate Debian 12.
import { quoteText } from '../src/shell/quote-text.ts';

type Answer = readonly [status: number, ...lines: string[]];

/** The calls of a table run in their order. A call that is only a string changes the state, and must succeed. */
export type Call = string | readonly [command: string, answer: Answer, onDebian13?: Answer];

const query = 'attrd_updater --query --name a';
/** Resource agents get this variable. Alert agents and the scripts do not. */
const inAgent = `OCF_RESKEY_CRM_meta_on_node=lb1 ${query}`;
const own = (value: string) => `name="a" host="lb1" value="${value}"`;
const peer = (value: string) => `name="a" host="lb2" value="${value}"`;

export const attributeCalls: readonly Call[] = [
  [query, [78]],
  [inAgent, [78]],
  'attrd_updater --name a --node lb2 --update 2',
  [query, [0, peer('2')], [0, own('')]],
  [`${query} --all`, [0, peer('2')]],
  [inAgent, [0, own('')]],
  'attrd_updater -n a -U 1 -d 0',
  [query, [0, own('1'), peer('2')], [0, own('1')]],
  [`${query} --all`, [0, own('1'), peer('2')]],
  ['attrd_updater -Q -n a -N lb1', [0, own('1')]],
  [inAgent, [0, own('1')]],
  [`${inAgent} --all`, [0, own('1')], [0, own('1'), peer('2')]],
  [`${inAgent} --node lb2`, [0, peer('2')]],
  'attrd_updater -n a -D -d 0',
  [`${query} --all`, [0, own(''), peer('2')]],
  [inAgent, [0, own('')]],
  'attrd_updater --name never --delete',
];

const unit = 'keepalived.service';
const states = `systemctl show --property=ActiveState,LoadState,UnitFileState ${unit}`;

export const unitCalls: readonly Call[] = [
  `systemctl enable --now ${unit}`,
  [`systemctl is-active --quiet ${unit}`, [0]],
  [`systemctl is-enabled --quiet ${unit}`, [0]],
  [states, [0, 'ActiveState=active', 'LoadState=loaded', 'UnitFileState=enabled']],
  [`systemctl show --value --property=ActiveState ${unit}`, [0, 'active']],
  [`systemctl show --property=UnitFileState --value ${unit}`, [0, 'enabled']],
  [`systemctl show --property=Restart,ExecStopPost ${unit}`, [0, 'Restart=no']],
  `systemctl stop ${unit} && systemctl disable ${unit}`,
  [`systemctl is-active --quiet ${unit}`, [3]],
  [`systemctl is-enabled --quiet ${unit}`, [1]],
  [states, [0, 'ActiveState=inactive', 'LoadState=loaded', 'UnitFileState=disabled']],
  `systemctl mask ${unit}`,
  [`systemctl start ${unit}`, [1]],
  [`systemctl enable ${unit}`, [1]],
  [`systemctl disable ${unit}`, [0]],
  [`systemctl is-enabled --quiet ${unit}`, [1]],
  [states, [0, 'ActiveState=inactive', 'LoadState=masked', 'UnitFileState=masked']],
  ['systemctl is-active --quiet missing.service', [3], [4]],
  ['systemctl is-enabled --quiet missing.service', [1], [4]],
];

const property = 'crm_attribute --type crm_config --name maintenance-mode';
const standby = 'crm_attribute --type nodes --node lb1 --name standby';
const pins = `--xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'`;

export const clusterCalls: readonly Call[] = [
  [`${property} --query --quiet`, [105]],
  `${property} --update false`,
  [`${property} --query --quiet`, [0, 'false']],
  ['crm_attribute --name maintenance-mode --query --quiet', [0, 'false']],
  `${standby} --update yes`,
  [`${standby} --query --quiet`, [0, 'yes']],
  `${standby} --delete`,
  [`${standby} --query --quiet`, [105]],
  [`${standby} --delete`, [0]],
  [`cibadmin --query ${pins}`, [105]],
  [`cibadmin --delete-all --force ${pins}`, [0]],
  `cibadmin --query >old.xml && sed 's/<cib/& remote-tls-port="1"/' old.xml >new.xml`,
  ['crm_diff --original old.xml --new old.xml', [0]],
  ['crm_diff --original old.xml --new new.xml >/dev/null', [1]],
  'systemctl stop pacemaker.service corosync.service',
  [`${query} --all`, [102]],
  [`${property} --query --quiet`, [102]],
  [`${property} --update true`, [102]],
  ['cibadmin --query', [102]],
  ['crm_mon -1 --output-as=xml >/dev/null', [102]],
  ['crm_resource --locate --resource db', [102]],
  ['crm_resource --version >/dev/null', [0]],
  ['crm_simulate --simulate --live-check', [66], [102]],
  ['crm_verify -V --live-check', [66], [102]],
];

const transient = 'crm_attribute --node lb1 --name b --lifetime reboot';

/** No shared stub answers these calls. A test that needs one of them takes the answer of its own stub from here. */
export const otherCalls: readonly Call[] = [
  ['crm_node --name', [0, 'lb1']],
  ['crm_standby --query --quiet', [0, 'off']],
  ['crm_attribute -N lb1 -n standby -G -q -d off', [0, 'off']],
  [`${transient} --query --quiet`, [105]],
  `${transient} --update 1`,
  [`${transient} --query --quiet`, [0, '1']],
  'pcs resource create db ocf:pacemaker:Stateful state=/run/db promotable',
  'crm_resource --ban --promoted --resource db-clone --node lb2 && crm_resource --wait',
  [
    'crm_resource --locate --resource db',
    [0, 'resource db is running on: lb1 Promoted', 'resource db is running on: lb2'],
  ],
  ['crm_resource --locate --resource missing', [105]],
  ['crm_resource --resource db --get-parameter state', [0, '/run/db']],
  ['crm_resource --resource db --meta --get-parameter is-managed', [0]],
  ['systemctl show --property=LoadState,UnitFileState missing', [0, 'LoadState=not-found', 'UnitFileState=']],
  ['systemctl cat missing', [1]],
  '! systemd-run --wait --unit=crashed false',
  ['systemctl is-active crashed', [3, 'failed']],
  [
    'systemctl show --property=ActiveState,ControlGroup,MainPID crashed',
    [0, 'ActiveState=failed', 'ControlGroup=', 'MainPID=0'],
  ],
];

/** Returns a bash script that prints each call with its answer. It sorts the lines, whose order is not fixed. */
export function buildScriptOfCalls(calls: readonly Call[]): string {
  const lines = calls.map((call) => {
    // Pacemaker passes a change on in the background.
    const command = typeof call === 'string' ? `{ ${call}; } >/dev/null && sleep 1` : call[0];
    return `echo ${quoteText(typeof call === 'string' ? call : call[0])}
      (${command}) </dev/null 2>/dev/null | LC_ALL=C sort; echo "status \${PIPESTATUS[0]}"`;
  });
  return ['set +e', ...lines].join('\n');
}

/** Returns what the script of these calls must print. */
export function formatAnswers(calls: readonly Call[], isDebian13 = false): string {
  const lines = calls.flatMap((call) => {
    if (typeof call === 'string') return [call, 'status 0'];
    const [status, ...output] = (isDebian13 && call[2]) || call[1];
    return [call[0], ...output, `status ${status}`];
  });
  return `${lines.join('\n')}\n`;
}

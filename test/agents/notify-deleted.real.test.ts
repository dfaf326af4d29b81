import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { AgentSandbox } from './agent-sandbox.ts';

/** The CIB XML of the notify clone under test. In a real cluster, this clone runs the notify scripts on every node. */
const clone = `<clone id="agent-clone"><primitive id="agent" class="ocf" provider="kp2pcm" type="notify"/></clone>`;
const groupWithNotifyMember = `<group id="VI_1"><primitive id="master-VI_1" class="ocf" provider="kp2pcm" type="notify">
<instance_attributes id="p"><nvpair id="t" name="tell" value="agent"/></instance_attributes></primitive></group>`;
const unrelatedResource = `<primitive id="agent0" class="ocf" provider="kp2pcm" type="notify"/>`;
const stoppedTargetRole = `<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes>`;

let sandbox: AgentSandbox;

function writeCibWithResources(resources: string): void {
  const text = `<cib validate-with="pacemaker-3.0" crm_feature_set="3.3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`;
  writeFileSync(join(sandbox.folder, 'cib.xml'), text);
}

beforeEach(() => {
  sandbox = new AgentSandbox('notify', {
    name: 'VI_1',
    priority: '150',
    user: 'root',
    CRM_meta_on_node: 'lb1',
    CRM_meta_interval: '5000',
  });
  // Let the cibadmin stub run the real cibadmin on a CIB file, so that the test needs no cluster.
  const cib = `CIB_file=${sandbox.folder}/cib.xml PATH=\${PATH#*:}`;
  sandbox.writeExecutable(
    'bin/cibadmin',
    `#!/bin/sh\n[ ! -e ${sandbox.folder}/gone ] || exit 102\n${cib} exec cibadmin "$@"\n`,
  );
  sandbox.writeExecutable('bin/attrd_updater', '#!/bin/sh\nexit 78\n');
  sandbox.writeExecutable('bin/crm_attribute', '#!/bin/sh\necho off\n');
  sandbox.writeExecutable('script', `#!/bin/sh\necho "$*" >>${sandbox.record}\n`);
});

afterEach(() => sandbox.close());

/** Starts and stops the notify clone. Returns the lines that the notify scripts wrote because of the stop, sorted. */
function startAndStopNotifyClone(deleted: string, lines: number): string[] {
  const parameters = {
    deleted,
    notify: `${sandbox.folder}/script any`,
    notify_deleted: `${sandbox.folder}/script deleted`,
  };
  sandbox.runAction('start', parameters);
  sandbox.waitForRecordedLines(1);
  // Call stop without the script parameters, because Pacemaker may omit them when it stops a deleted resource.
  expect(sandbox.runAction('stop').status).toBe(0);
  return sandbox
    .waitForRecordedLines(1 + lines)
    .slice(1)
    .toSorted();
}

const expectedDeletedLines = ['any INSTANCE VI_1 DELETED 150', 'deleted'];

describe.skipIf(!requireTool('cibadmin'))('when its clone stops, ocf:kp2pcm:notify', () => {
  it.each([
    ['is no longer configured', unrelatedResource],
    [
      'is disabled, as pcs does before it deletes a resource',
      clone.replace('type="notify"/>', `type="notify">${stoppedTargetRole}</primitive>`) + unrelatedResource,
    ],
    ['is disabled as a clone', clone.replace('</clone>', `${stoppedTargetRole}</clone>`)],
  ])('reports DELETED if the group has been deleted and the clone %s', (_, resources) => {
    writeCibWithResources(resources);
    expect(startAndStopNotifyClone('true', expectedDeletedLines.length)).toEqual(expectedDeletedLines);
  });

  it.each([
    ['the group is still configured', groupWithNotifyMember],
    ['the group and the clone are still configured', clone + groupWithNotifyMember],
    ['the clone is still configured', clone],
  ])('does not report DELETED if %s', (_, resources) => {
    writeCibWithResources(resources);
    expect(startAndStopNotifyClone('true', 0)).toEqual([]);
  });

  it('does not report DELETED if that is turned on only for another node', () => {
    writeCibWithResources(unrelatedResource);
    expect(startAndStopNotifyClone('@lb2 true', 0)).toEqual([]);
  });

  it('does not report DELETED if the CIB cannot be queried', () => {
    writeCibWithResources(unrelatedResource);
    writeFileSync(join(sandbox.folder, 'gone'), '');
    expect(startAndStopNotifyClone('true', 0)).toEqual([]);
  });

  it('reports DELETED, and then BACKUP if the clone is started again', () => {
    writeCibWithResources(unrelatedResource);
    startAndStopNotifyClone('true', expectedDeletedLines.length);
    sandbox.runAction('start', { notify: `${sandbox.folder}/script any` });
    expect(sandbox.waitForRecordedLines(4).at(-1)).toBe('any INSTANCE VI_1 BACKUP 150');
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { AgentStage } from './agent-stage.ts';

/** The CIB XML of the notify clone under test. In a real cluster, this clone runs the notify scripts on every node. */
const clone = `<clone id="agent-clone"><primitive id="agent" class="ocf" provider="kp2pcm" type="notify"/></clone>`;
const teller = `<group id="VI_1"><primitive id="master-VI_1" class="ocf" provider="kp2pcm" type="notify">
<instance_attributes id="p"><nvpair id="t" name="tell" value="agent"/></instance_attributes></primitive></group>`;
const other = `<primitive id="agent0" class="ocf" provider="kp2pcm" type="notify"/>`;
const stopped = `<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes>`;

let stage: AgentStage;

function configure(resources: string): void {
  const text = `<cib validate-with="pacemaker-3.0" crm_feature_set="3.3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`;
  writeFileSync(join(stage.folder, 'cib.xml'), text);
}

beforeEach(() => {
  stage = new AgentStage('notify', {
    name: 'VI_1',
    priority: '150',
    user: 'root',
    CRM_meta_on_node: 'lb1',
    CRM_meta_interval: '5000',
  });
  // Let the cibadmin stub run the real cibadmin on a CIB file, so that the test needs no cluster.
  const cib = `CIB_file=${stage.folder}/cib.xml PATH=\${PATH#*:}`;
  stage.program(
    'bin/cibadmin',
    `#!/bin/sh\n[ ! -e ${stage.folder}/gone ] || exit 102\n${cib} exec cibadmin "$@"\n`,
  );
  stage.program('bin/attrd_updater', '#!/bin/sh\nexit 105\n');
  stage.program('bin/crm_attribute', '#!/bin/sh\necho off\n');
  stage.program('script', `#!/bin/sh\necho "$*" >>${stage.record}\n`);
});

afterEach(() => stage.close());

/** Starts and stops the notify clone. Returns the lines that the notify scripts wrote because of the stop, sorted. */
function stop(deleted: string, lines: number): string[] {
  const parameters = {
    deleted,
    notify: `${stage.folder}/script any`,
    notify_deleted: `${stage.folder}/script deleted`,
  };
  stage.call('start', parameters);
  stage.recorded(1);
  // Call stop without the script parameters, because Pacemaker may omit them when it stops a deleted resource.
  expect(stage.call('stop').status).toBe(0);
  return stage
    .recorded(1 + lines)
    .slice(1)
    .toSorted();
}

const told = ['any INSTANCE VI_1 DELETED 150', 'deleted'];

describe.skipIf(!requireTool('cibadmin'))('the agent ocf:kp2pcm:notify, as its clone stops', () => {
  it.each([
    ['is no longer configured', other],
    [
      'is disabled, as pcs does before it deletes',
      clone.replace('type="notify"/>', `type="notify">${stopped}</primitive>`) + other,
    ],
    ['is disabled as a clone', clone.replace('</clone>', `${stopped}</clone>`)],
  ])('tells DELETED where the group has been deleted and the clone %s', (_, resources) => {
    configure(resources);
    expect(stop('true', told.length)).toEqual(told);
  });

  it.each([
    ['the group is still there', teller],
    ['both are there, as when parameters change', clone + teller],
    ['only the clone is there', clone],
  ])('tells nothing where %s', (_, resources) => {
    configure(resources);
    expect(stop('true', 0)).toEqual([]);
  });

  it('tells nothing where notify_deleted is not asked for on this node', () => {
    configure(other);
    expect(stop('@lb2 true', 0)).toEqual([]);
  });

  it('tells nothing where the configuration cannot be asked', () => {
    configure(other);
    writeFileSync(join(stage.folder, 'gone'), '');
    expect(stop('true', 0)).toEqual([]);
  });

  it('begins with BACKUP where the instance comes back', () => {
    configure(other);
    stop('true', told.length);
    stage.call('start', { notify: `${stage.folder}/script any` });
    expect(stage.recorded(4).at(-1)).toBe('any INSTANCE VI_1 BACKUP 150');
  });
});

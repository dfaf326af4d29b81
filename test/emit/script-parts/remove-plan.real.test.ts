import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireTool } from '../../require-tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-remove-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Constraints, tags and ACLs that an administrator has added to the CIB. Pacemaker refuses to delete the plan's
 * resource group VI_WEB while any of them refers to it.
 */
const manuallyAddedXml = `<rsc_order id="own-order"><resource_set id="own-set">
<resource_ref id="VI_WEB"/><resource_ref id="db"/></resource_set></rsc_order>
<rsc_location id="cli-prefer-VI_WEB" rsc="VI_WEB" node="lb2" score="INFINITY"/>
<rsc_location id="cli-ban-db-on-lb2" rsc="db" node="lb2" score="-INFINITY"/>
</constraints>
<tags><tag id="own-tag"><obj_ref id="VI_WEB"/></tag>
<tag id="both"><obj_ref id="VI_WEB"/><obj_ref id="db"/></tag></tags>
<acls><acl_role id="ops"><acl_permission id="group" kind="write" reference="VI_WEB"/>
<acl_permission id="other" kind="write" reference="db"/></acl_role></acls>`;

it.skipIf(!requireTool('cibadmin'))(
  'removing a plan also removes the tags, ACLs, order constraints and manual moves that refer to it, and keeps those of other resources',
  () => {
    const plan = getFixturePlan('start/haproxy-pair');
    const file = join(folder, 'cib.xml');
    const added = renderCibXml(plan)
      .replace('</resources>', '<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>$&')
      .replace('</constraints>', manuallyAddedXml);
    writeFileSync(file, added);
    const env = { ...process.env, CIB_file: file };
    const program = `set -euo pipefail
      for part in run hooks nodes pcs-commands plan remove-plan leave-cluster; do . templates/scripts/*/"$part.sh"; done
      node_clear_resource_history() { :; }
      ids=$(grep -oE '<(primitive|group|clone) id="[^"]*' "$CIB_file" | cut -d '"' -f 2 | grep -vx db | xargs)
      run() { "\${@:3}"; }
      planned_ids=($ids)
      delete_manual_move_constraints
      grep -o 'cli-[^"]*' "$CIB_file"
      node_delete_resources_from_cib "$ids"
      crm_verify --xml-file "$CIB_file"`;
    const moves = execFileSync('bash', ['-c', program], { env, encoding: 'utf8', stdio: 'pipe' });
    expect(moves).toBe('cli-ban-db-on-lb2\n');
    const remainingCib = readFileSync(file, 'utf8');
    const ids = [
      ...remainingCib.matchAll(/<(?:primitive|group|clone|rsc_\w+|tag|obj_ref|acl_\w+) id="([^"]*)"/g),
    ];
    expect(ids.map(([, id]) => id)).toEqual(['db', 'cli-ban-db-on-lb2', 'both', 'db', 'ops', 'other']);
  },
);

it.skipIf(!requireTool('cibadmin'))(
  'rollback.sh names the constraints that were added by hand, in whatever order the CIB has the attributes',
  () => {
    // pcs 0.11 writes the ID of a colocation or an order after other attributes.
    const planned = renderCibXml(getFixturePlan('start/haproxy-pair')).replace(
      /<(primitive|rsc_order)( id="[^"]*")( \S+")/g,
      '<$1$3$2',
    );
    const added = `<rsc_colocation rsc="db" with-rsc="VI_WEB" score="INFINITY" id="own-colocation"/>
    <rsc_order first="VI_WEB" then="db" id="own-order"/>`;
    const file = join(folder, 'live.xml');
    writeFileSync(join(folder, 'new.xml'), planned);
    writeFileSync(
      file,
      planned
        .replace('</resources>', '<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>$&')
        .replace('</constraints>', `${added}$&`),
    );
    const program = `set -euo pipefail
    for part in hooks pacemaker node-state remove-plan leave-cluster; do . templates/scripts/*/"$part.sh"; done
    on_node() { "\${@:2}"; }
    warn() { echo "$*"; }
    control_node=lb1 cluster_choice=keep
    find_cib_ids_of_earlier_plans
    has_earlier_plan
    warn_of_manually_added_cib_elements`;
    const env = { ...process.env, CIB_file: file, WORK_DIR: folder };
    expect(execFileSync('bash', ['-c', program], { env, encoding: 'utf8' })).toMatch(
      /are removed together with it: own-colocation own-order\n$/,
    );
  },
);

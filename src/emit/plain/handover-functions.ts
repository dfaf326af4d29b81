import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { selectPartsOfScript } from '../scripts/parts.ts';
import { copyShellFunctions } from './copied-functions.ts';

const functionsOfBothScripts = [
  'on_nodes',
  'run_synchronized_on_nodes',
  'can_boot_with_keepalived',
  'node_enable_keepalived',
  'node_find_addresses',
];

/** Returns the functions of the full scripts with which the plain scripts kill Keepalived and give the VIPs back. */
export function collectHandoverFunctions(plan: Plan) {
  const parts = selectPartsOfScript(plan, 'rollback.sh');
  const savesDaemons = parts.includes('daemons');
  const hidesConfiguration = parts.includes('quiet-start');
  const usesNeighbourProxy = getResourceLookupTables(plan).addresses.some(({ family }) => family === 'ipv6');
  return {
    savesDaemons,
    hidesConfiguration,
    usesNeighbourProxy,
    cutoverFunctions: copyShellFunctions([
      ...functionsOfBothScripts,
      'node_disable_systemd_auto_restart',
      'node_suspend_and_kill_keepalived',
      ...(savesDaemons ? ['node_save_daemons_from_kill'] : []),
    ]),
    rollbackFunctions: copyShellFunctions([
      ...functionsOfBothScripts,
      'node_kill_keepalived',
      'node_move_vips_to_lo',
      'node_start_placeholder_guard',
      'node_start_keepalived_when_all_ready',
      'node_remove_temporary_vips_from_lo',
      ...(usesNeighbourProxy ? ['node_answer_neighbour_solicitations'] : []),
      ...(hidesConfiguration ? ['node_disable_notify_scripts'] : []),
    ]),
  };
}

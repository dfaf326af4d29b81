import addressLists from './address-lists.sh?raw';
import addresses from './addresses.sh?raw';
import adoptChecks from './adopt-checks.sh?raw';
import adoptStates from './adopt-states.sh?raw';
import agentPreflight from './agent-preflight.sh?raw';
import allowMigrate from './allow-migrate.sh?raw';
import assumedNames from './assumed-names.sh?raw';
import backup from './backup.sh?raw';
import balancers from './balancers.sh?raw';
import bannedNodes from './banned-nodes.sh?raw';
import change from './change.sh?raw';
import check from './check.sh?raw';
import checkDrift from './check-drift.sh?raw';
import checklist from './checklist.sh?raw';
import cluster from './cluster.sh?raw';
import compareDropRules from './compare-drop-rules.sh?raw';
import compareSettings from './compare-settings.sh?raw';
import configure from './configure.sh?raw';
import corosyncRestart from './corosync-restart.sh?raw';
import createBackup from './create-backup.sh?raw';
import currentCopy from './current-copy.sh?raw';
import currentCopyAdoption from './current-copy-adoption.sh?raw';
import cutover from './cutover.sh?raw';
import daemons from './daemons.sh?raw';
import discoverServers from './discover-servers.sh?raw';
import dropRules from './drop-rules.sh?raw';
import earlierCheckAgent from './earlier-check-agent.sh?raw';
import earlierReleases from './earlier-releases.sh?raw';
import failingChecks from './failing-checks.sh?raw';
import failover from './failover.sh?raw';
import fatalStarts from './fatal-starts.sh?raw';
import fencing from './fencing.sh?raw';
import findKeepalived from './find-keepalived.sh?raw';
import giveBackNetwork from './give-back-network.sh?raw';
import groupsWithoutVip from './groups-without-vip.sh?raw';
import includedFiles from './included-files.sh?raw';
import ipAddr2 from './ip-addr2.sh?raw';
import ipv4Vips from './ipv4-vips.sh?raw';
import ipv6Vips from './ipv6-vips.sh?raw';
import keepalived from './keepalived.sh?raw';
import keepalivedSettings from './keepalived-settings.sh?raw';
import leaveCluster from './leave-cluster.sh?raw';
import mergePlans from './merge-plans.py?raw';
import migrate from './migrate.sh?raw';
import mounts from './mounts.sh?raw';
import neighbourProxy from './neighbour-proxy.sh?raw';
import nfs from './nfs.sh?raw';
import nfsCutover from './nfs-cutover.sh?raw';
import nfsPreflight from './nfs-preflight.sh?raw';
import nfsRollback from './nfs-rollback.sh?raw';
import nodeParameters from './node-parameters.sh?raw';
import nodeState from './node-state.sh?raw';
import nodes from './nodes.sh?raw';
import notifyDrift from './notify-drift.sh?raw';
import operationDrift from './operation-drift.sh?raw';
import pacemaker from './pacemaker.sh?raw';
import packages from './packages.sh?raw';
import placeholders from './placeholders.sh?raw';
import plan from './plan.sh?raw';
import planDrift from './plan-drift.sh?raw';
import preemptDelay from './preempt-delay.sh?raw';
import preflight from './preflight.sh?raw';
import protectionDrift from './protection-drift.sh?raw';
import quietStart from './quiet-start.sh?raw';
import quorumDevice from './quorum-device.sh?raw';
import quorumDeviceLogin from './quorum-device-login.sh?raw';
import quorumDeviceRemoval from './quorum-device-removal.sh?raw';
import quorumDeviceSettings from './quorum-device-settings.sh?raw';
import quorumDeviceSetup from './quorum-device-setup.sh?raw';
import removePlan from './remove-plan.sh?raw';
import replication from './replication.sh?raw';
import replicationCheck from './replication-check.sh?raw';
import replicationCutover from './replication-cutover.sh?raw';
import replicationDrbd from './replication-drbd.sh?raw';
import replicationDrill from './replication-drill.sh?raw';
import replicationParameters from './replication-parameters.sh?raw';
import replicationPgsqlms from './replication-pgsqlms.sh?raw';
import replicationPreflight from './replication-preflight.sh?raw';
import replicationRedis from './replication-redis.sh?raw';
import replicationRestart from './replication-restart.sh?raw';
import replicationRollback from './replication-rollback.sh?raw';
import rollback from './rollback.sh?raw';
import rollbackDropRules from './rollback-drop-rules.sh?raw';
import routeAgent from './route-agent.sh?raw';
import routes from './routes.sh?raw';
import run from './run.sh?raw';
import runCommands from './run-commands.py?raw';
import scoreDrift from './score-drift.sh?raw';
import scores from './scores.sh?raw';
import secrets from './secrets.sh?raw';
import services from './services.sh?raw';
import settingDifferences from './setting-differences.sh?raw';
import splitBrain from './split-brain.sh?raw';
import stateFiles from './state-files.sh?raw';
import tryScripts from './try-scripts.sh?raw';
import virtualInterfaces from './virtual-interfaces.sh?raw';
import watchdog from './watchdog.sh?raw';
import watchdogCheck from './watchdog-check.sh?raw';
import watchdogGuard from './watchdog-guard.sh?raw';
import watchdogRecord from './watchdog-record.sh?raw';
import watchdogRollback from './watchdog-rollback.sh?raw';
import watchdogSetup from './watchdog-setup.sh?raw';
import watcher from './watcher.sh?raw';
import writeScripts from './write-scripts.sh?raw';

/** Wraps a Python program in a shell function. */
function embedPythonInShellFunction(functionName: string, pythonSource: string): string {
  return `${functionName}() {\n  run_with_pcs_python_interpreter /dev/fd/3 "$@" 3<<'END_OF_PYTHON'\n${pythonSource}END_OF_PYTHON\n}\n`;
}

/** The shell files from which migrate.sh and the other scripts are assembled. Each is included unchanged. */
export const scriptParts = {
  'address-lists': addressLists,
  addresses,
  'adopt-checks': adoptChecks,
  'adopt-states': adoptStates,
  'allow-migrate': allowMigrate,
  'assumed-names': assumedNames,
  backup,
  balancers,
  'banned-nodes': bannedNodes,
  change,
  check,
  checklist,
  cluster,
  'compare-drop-rules': compareDropRules,
  'compare-settings': compareSettings,
  configure,
  'corosync-restart': corosyncRestart,
  'current-copy': currentCopy,
  'current-copy-adoption': currentCopyAdoption,
  cutover,
  daemons,
  'discover-servers': discoverServers,
  'drop-rules': dropRules,
  'earlier-check-agent': earlierCheckAgent,
  'earlier-releases': earlierReleases,
  'failing-checks': failingChecks,
  failover,
  fencing,
  'give-back-network': giveBackNetwork,
  'agent-preflight': agentPreflight,
  'ip-addr2': ipAddr2,
  'route-agent': routeAgent,
  'fatal-starts': fatalStarts,
  'ipv4-vips': ipv4Vips,
  'groups-without-vip': groupsWithoutVip,
  'ipv6-vips': ipv6Vips,
  keepalived,
  'included-files': includedFiles,
  'keepalived-settings': keepalivedSettings,
  'leave-cluster': leaveCluster,
  'merge-plans': embedPythonInShellFunction('merge_plans', mergePlans),
  migrate,
  mounts,
  'neighbour-proxy': neighbourProxy,
  packages,
  nfs,
  'nfs-cutover': nfsCutover,
  'nfs-preflight': nfsPreflight,
  'nfs-rollback': nfsRollback,
  'node-parameters': nodeParameters,
  'node-state': nodeState,
  nodes,
  'state-files': stateFiles,
  pacemaker,
  placeholders,
  plan,
  'plan-drift': planDrift,
  'operation-drift': operationDrift,
  'score-drift': scoreDrift,
  'check-drift': checkDrift,
  'protection-drift': protectionDrift,
  'notify-drift': notifyDrift,
  'preempt-delay': preemptDelay,
  preflight,
  'quiet-start': quietStart,
  'quorum-device': quorumDevice,
  'quorum-device-login': quorumDeviceLogin,
  'quorum-device-removal': quorumDeviceRemoval,
  'quorum-device-settings': quorumDeviceSettings,
  'quorum-device-setup': quorumDeviceSetup,
  'remove-plan': removePlan,
  replication,
  'replication-check': replicationCheck,
  'replication-cutover': replicationCutover,
  'replication-drbd': replicationDrbd,
  'replication-drill': replicationDrill,
  'replication-parameters': replicationParameters,
  'replication-pgsqlms': replicationPgsqlms,
  'replication-preflight': replicationPreflight,
  'replication-redis': replicationRedis,
  'replication-restart': replicationRestart,
  'replication-rollback': replicationRollback,
  rollback,
  'rollback-drop-rules': rollbackDropRules,
  routes,
  run,
  'run-commands': embedPythonInShellFunction('run_commands', runCommands),
  'create-backup': createBackup,
  scores,
  secrets,
  services,
  'setting-differences': settingDifferences,
  'split-brain': splitBrain,
  'find-keepalived': findKeepalived,
  'try-scripts': tryScripts,
  'virtual-interfaces': virtualInterfaces,
  watchdog,
  'watchdog-check': watchdogCheck,
  'watchdog-guard': watchdogGuard,
  'watchdog-record': watchdogRecord,
  'watchdog-rollback': watchdogRollback,
  'watchdog-setup': watchdogSetup,
  watcher,
  'write-scripts': writeScripts,
} as const;

export type PartName = keyof typeof scriptParts;

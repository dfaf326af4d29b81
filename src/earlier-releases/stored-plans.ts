// A stored plan.json has the current format version, but may lack fields that were added later. Whatever reads one calls
// upgradeStoredPlan, so that no other code needs to know which release wrote it.
import type { CheckOffer, Plan, Resource } from '../plan/plan.ts';
import { addFactsFromSentences } from './facts-in-sentences.ts';
import { addFoldersOfPages } from './stored-page-names.ts';
import { addEffectToStoredWarning, recoverWarningsOfStoredPlan } from './stored-warnings.ts';

/** Up to 0.9.1, a plan offered to replace a ping check, and named its host. Such an offer is void. */
type StoredPlan = Omit<Plan, 'offers'> & { readonly offers?: readonly (CheckOffer & { host?: string })[] };

/** Brings a plan of any release to today's form. A plan that has this form keeps its contents. */
export function upgradeStoredPlan(plan: StoredPlan): Plan {
  const lacksFactsOfVerdict = plan.unreadScripts === undefined;
  const stored = lacksFactsOfVerdict ? addFoldersOfPages(plan) : plan;
  const { secrets = [], colocations = [], orders = [], fencingLevels = [], alerts = [], offers } = stored;
  return addFactsFromSentences({
    ...stored,
    ...{ secrets, colocations, orders, fencingLevels, alerts },
    // Before 0.3.0, there was only the fast profile.
    agents: stored.agents === 'standard' ? 'standard' : 'fast',
    resources: stored.resources.map(renameAgent),
    ...(Array.isArray(offers) && { offers: offers.filter((offer) => offer?.host === undefined) }),
    // Up to 0.6.0, kp2pcm found no services in script files.
    ...(!Array.isArray(stored.heldBackChecks) && { heldBackChecks: [], holdsBackAllChecks: true }),
    ...(lacksFactsOfVerdict && recoverFactsOfVerdict(stored)),
  });
}

/** Some builds of 0.2.0 had other names for two agents. */
const renamedAgents: ReadonlyMap<string, string> = new Map([
  ['ocf:kp2pcm:IPaddr2', 'ocf:kp2pcm:vip'],
  ['ocf:kp2pcm:route', 'ocf:kp2pcm:ip-route'],
]);

/** Up to 0.7.0, a unit could have its suffix. A stored plan may also have been edited or damaged. */
function renameAgent(resource: Resource): Resource {
  if (resource.kind !== 'primitive' || typeof resource.agent !== 'string') return resource;
  const agent = renamedAgents.get(resource.agent) ?? resource.agent.replace(/^(systemd:.+)\.service$/, '$1');
  return { ...resource, agent };
}

/** Up to 0.5.0, a plan did not say which scripts kp2pcm had read. Up to 0.4.0, it had no list of warnings either. */
function recoverFactsOfVerdict(stored: Plan): Pick<Plan, 'unreadScripts' | 'warnings' | 'unrecorded'> {
  const { warnings, scripts } = stored;
  return {
    unreadScripts: [],
    warnings: (warnings ?? recoverWarningsOfStoredPlan(stored)).map(addEffectToStoredWarning),
    ...(warnings === undefined ? { unrecorded: 'warnings' } : scripts && { unrecorded: 'scripts' }),
  };
}

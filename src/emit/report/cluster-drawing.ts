import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import { findPreferredNodes } from '../../plan/placement-model.ts';
import type { Plan, PlanInstance, Primitive } from '../../plan/plan.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { measureDisplayWidth } from '../../text/display-width.ts';

/**
 * Two width limits for the ASCII drawing of the cluster, in characters. `pageColumns` limits the whole drawing, and
 * `boxColumns` limits the text inside the box of one node.
 */
const pageColumns = 100;
const boxColumns = 34;
/**
 * The ASCII drawing of the cluster shows at most this many instances, to stay readable. MIGRATION.md lists all of them
 * further down.
 */
const maxDrawnInstances = 8;
const maxDrawnAddresses = 6;

/**
 * Draws the cluster in ASCII, with one box per node. A box shows the resource groups with their scores, the cloned
 * services and the fencing devices of that node.
 */
export function drawClusterDiagram(plan: Plan): string[] {
  const { clones, services, fenceDevices } = getResourceLookupTables(plan);
  const clonedServiceLines = clones.flatMap(({ of }) =>
    services.filter(({ id }) => id === of).map((service) => `  ${service.id} (clone)`),
  );
  const shownInstances = plan.instances.slice(0, maxDrawnInstances);
  const boxes = plan.nodes.map(({ name, addresses }): readonly string[] => {
    const devices = fenceDevices
      .filter((device) => listNodesThatDeviceCanFence(device).includes(name))
      .map(({ id }) => id);
    return [
      [name, ...addresses.slice(0, 1)].join('  '),
      devices.length === 0 ? '' : `X ${devices.join(', ')}`,
      ...shownInstances.flatMap((instance) => drawResourceGroupOnNode(instance, name, plan)),
      ...clonedServiceLines,
    ];
  });
  const widths = boxes.flat().map((line) => measureDisplayWidth(escapeToSingleLine(line)));
  const width = Math.min(boxColumns, Math.max(12, ...widths));
  const perRow = Math.max(1, Math.floor((pageColumns + 2) / (width + 6)));
  const rows = Array.from({ length: Math.ceil(boxes.length / perRow) }, (_, row) =>
    drawNodeBoxesSideBySide(boxes.slice(row * perRow, (row + 1) * perRow), width),
  );
  const more = plan.instances.length - shownInstances.length;
  return [
    ...rows.flatMap((row, index) => (index > 0 ? ['', ...row] : row)),
    ...(more > 0 ? [`and ${more} more groups, listed below`] : []),
  ];
}

/** Returns the legend of the cluster drawing: each symbol that the drawing uses, with its meaning. */
export function buildClusterDrawingLegend(drawing: readonly string[]) {
  const meanings = {
    '*': 'the active node in normal operation',
    '?': 'nodes with equal scores, one of which is active',
    X: 'the fencing devices of the node',
  };
  return Object.entries(meanings).flatMap(([sign, meaning]) =>
    drawing.some((line) => line.includes(`${sign === 'X' ? ' ' : '|'} ${sign} `)) ? [{ sign, meaning }] : [],
  );
}

/**
 * Returns the text lines for one resource group in the ASCII diagram of the cluster, which has one box per node. In the
 * box of the active node, the lines list the group's VIPs and services. In the other boxes, those lines are blank, so
 * that all boxes line up.
 */
function drawResourceGroupOnNode(instance: PlanInstance, node: string, plan: Plan): string[] {
  const memberLines = drawResourceGroupMembers(instance, plan);
  const score = instance.nodes.find((candidate) => candidate.node === node)?.score;
  const title = score === undefined ? '' : `${instance.group}  ${score}`;
  const preferredNodes = findPreferredNodes(plan, instance);
  if (preferredNodes.includes(node))
    return [`${preferredNodes.length > 1 ? '?' : '*'} ${title}`, ...memberLines];
  return [title && `  ${title}`, ...memberLines.map(() => '')];
}

/** Returns one line for each VIP and service of a resource group, in start order. */
function drawResourceGroupMembers({ group, addresses }: PlanInstance, plan: Plan): string[] {
  const vipsByResource = groupByKey(addresses, ({ resource }) => resource);
  const lines = listPrimitivesInGroupOrClone(plan, group).flatMap(
    (member) =>
      vipsByResource.get(member.id)?.map(({ address, prefixLength }) => `    ${address}/${prefixLength}`) ??
      `    ${describeService(member)}`,
  );
  if (lines.length <= maxDrawnAddresses + 1) return lines;
  return [...lines.slice(0, maxDrawnAddresses), `    and ${lines.length - maxDrawnAddresses} more`];
}

function describeService({ id, agent }: Primitive): string {
  const type = agent.split(':').at(-1);
  return type === id ? id : `${id} (${type})`;
}

/** Returns the names of the nodes that a fencing device can fence. */
function listNodesThatDeviceCanFence({
  attributes: { pcmk_host_list: list = '', pcmk_host_map: map = '' },
}: Primitive): string[] {
  return [...list.split(' '), ...map.split(';').map((entry) => entry.replace(/:.*/, ''))];
}

/** Draws the boxes of several nodes side by side. Each box is given as `[title, caption below the box, ...content]`. */
function drawNodeBoxesSideBySide(boxes: readonly (readonly string[])[], width: number): string[] {
  const joinBoxes = (draw: (box: readonly string[]) => string) => boxes.map(draw).join('  ').trimEnd();
  const edge = joinBoxes(() => `+${'-'.repeat(width + 2)}+`);
  const height = Math.max(...boxes.map(({ length }) => length));
  const content = Array.from({ length: height - 2 }, (_, row) =>
    joinBoxes((lines) => `| ${padOrTruncate(lines[row + 2], width)} |`),
  );
  const below = joinBoxes(([, text]) => `  ${padOrTruncate(text, width)}  `);
  return [
    joinBoxes(([title]) => `  ${padOrTruncate(title, width)}  `),
    edge,
    ...content.filter((line) => /[^| ]/.test(line)),
    edge,
    ...(below === '' ? [] : [below]),
  ];
}

function padOrTruncate(text = '', width: number): string {
  let shown = escapeToSingleLine(text);
  if (measureDisplayWidth(shown) > width) {
    while (measureDisplayWidth(shown) > width - 1) shown = shown.slice(0, -1);
    shown += '~';
  }
  return shown + ' '.repeat(width - measureDisplayWidth(shown));
}

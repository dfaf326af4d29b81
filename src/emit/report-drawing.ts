import { groupedBy } from '../../grammar/source/grouped.ts';
import { displayWidth } from '../diagnostics/display-width.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Plan, PlanInstance, Primitive } from '../plan/plan.ts';
import { visibleLine } from '../shell/visible-text.ts';
import { usualNodes } from '../verify/placement-model.ts';

/** Columns of a line, and of the text in a box. */
const pageColumns = 100;
const boxColumns = 34;
/** More instances make the drawing too large: the list of instances has all. */
const drawnInstances = 8;
const drawnAddresses = 6;

/**
 * The cluster as one box per node: the groups with their scores and the node where each is active, what runs on every
 * node, and the fencing devices.
 */
export function drawCluster(plan: Plan): string[] {
  const { clones, services, fenceDevices } = contentsOf(plan);
  const everywhere = clones.flatMap(({ of }) =>
    services.filter(({ id }) => id === of).map((service) => `o ${serviceInWords(service)}`),
  );
  const drawn = plan.instances.slice(0, drawnInstances);
  const boxes = plan.nodes.map(({ name, addresses }): readonly string[] => {
    const devices = fenceDevices.filter((device) => hostsOf(device).includes(name)).map(({ id }) => id);
    return [
      [name, ...addresses.slice(0, 1)].join('  '),
      devices.length === 0 ? '' : `X ${devices.join(', ')}`,
      ...drawn.flatMap((instance) => instanceLines(instance, name, plan)),
      ...everywhere,
    ];
  });
  const widths = boxes.flat().map((line) => displayWidth(visibleLine(line)));
  const width = Math.min(boxColumns, Math.max(12, ...widths));
  const perRow = Math.max(1, Math.floor((pageColumns + 2) / (width + 6)));
  const rows = Array.from({ length: Math.ceil(boxes.length / perRow) }, (_, row) =>
    drawRow(boxes.slice(row * perRow, (row + 1) * perRow), width),
  );
  const more = plan.instances.length - drawn.length;
  return [
    ...rows.flatMap((row, index) => (index > 0 ? ['', ...row] : row)),
    ...(more > 0 ? [`and ${more} more groups, listed below`] : []),
  ];
}

/** What the signs mean that a drawing has, in the order of its lines. */
export function signsIn(drawing: readonly string[]) {
  const meanings = {
    '*': 'active node in normal operation',
    '?': 'one of these nodes',
    o: 'runs on every node',
    X: 'fences this node',
  };
  return Object.entries(meanings).flatMap(([sign, meaning]) =>
    drawing.some((line) => line.includes(`${sign === 'X' ? ' ' : '|'} ${sign} `)) ? [{ sign, meaning }] : [],
  );
}

/** The active node shows the members of a group; the others have its name at the same height. */
function instanceLines(instance: PlanInstance, node: string, plan: Plan): string[] {
  const inside = membersOf(instance, plan);
  const score = instance.nodes.find((holder) => holder.node === node)?.score;
  const title = score === undefined ? '' : `${instance.group}  ${score}`;
  const holders = usualNodes(plan, instance);
  if (holders.includes(node)) return [`${holders.length > 1 ? '?' : '*'} ${title}`, ...inside];
  return [title && `  ${title}`, ...inside.map(() => '')];
}

/** Members in the order in which they start. */
function membersOf({ group, addresses }: PlanInstance, plan: Plan): string[] {
  const { groups, primitives } = contentsOf(plan);
  const services = new Map(primitives.map((primitive) => [primitive.id, serviceInWords(primitive)]));
  const held = groupedBy(addresses, ({ resource }) => resource);
  const members = groups.find(({ id }) => id === group)?.members ?? [];
  const lines = members.flatMap(
    (id) =>
      held.get(id)?.map((address) => `    ${address.address}/${address.prefixLength}`) ??
      `    ${services.get(id) ?? id}`,
  );
  if (lines.length <= drawnAddresses + 1) return lines;
  return [...lines.slice(0, drawnAddresses), `    and ${lines.length - drawnAddresses} more`];
}

function serviceInWords({ id, agent }: Primitive): string {
  return `${id} (${agent.split(':').at(-1)})`;
}

/** The nodes that a device fences. */
function hostsOf({
  attributes: { pcmk_host_list: list = '', pcmk_host_map: map = '' },
}: Primitive): string[] {
  return [...list.split(' '), ...map.split(';').map((entry) => entry.replace(/:.*/, ''))];
}

/** Boxes next to each other; each has its title, the text below it, and its lines. */
function drawRow(boxes: readonly (readonly string[])[], width: number): string[] {
  const across = (draw: (box: readonly string[]) => string) => boxes.map(draw).join('  ').trimEnd();
  const edge = across(() => `+${'-'.repeat(width + 2)}+`);
  const height = Math.max(...boxes.map(({ length }) => length));
  const content = Array.from({ length: height - 2 }, (_, row) =>
    across((lines) => `| ${fitted(lines[row + 2], width)} |`),
  );
  const below = across(([, text]) => `  ${fitted(text, width)}  `);
  return [
    across(([title]) => `  ${fitted(title, width)}  `),
    edge,
    ...content.filter((line) => /[^| ]/.test(line)),
    edge,
    ...(below === '' ? [] : [below]),
  ];
}

function fitted(text = '', width: number): string {
  let shown = visibleLine(text);
  if (displayWidth(shown) > width) {
    while (displayWidth(shown) > width - 1) shown = shown.slice(0, -1);
    shown += '~';
  }
  return shown + ' '.repeat(width - displayWidth(shown));
}

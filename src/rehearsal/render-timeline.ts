import { formatSeconds } from '../plan/failover-time.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { quoteXml } from '../text/quote-xml.ts';
import { failsRehearsal } from './judge.ts';
import {
  describeOutcome,
  describeSetup,
  listExplanations,
  listRowsOfEvent,
  tableHead,
} from './render-table.ts';
import {
  failsRequests,
  isDown,
  type JudgedEvent,
  type Observation,
  type ProbePhase,
  type Rehearsal,
  type Verdict,
  type VipHistory,
} from './result.ts';

/** Quotes a text as the value of an attribute. Without the outer quotes, the result is also safe between tags. */
const quote = (text: string): string =>
  quoteXml(escapeToSingleLine(text).replace(/[\ufffe\uffff]/g, '\ufffd'));
const tag = (name: string, text: string): string =>
  `<${name}>${quote(text).slice(1, -1)}</${name.split(' ')[0]}>`;

const styles = `
body { font: 15px/1.45 system-ui, sans-serif; color: #1c2330; max-width: 70rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; width: 100% }
th, td { text-align: left; padding: .15rem .6rem; vertical-align: top }
tbody { border-top: 1px solid #c9ced8 }
h3 { margin: 1.4rem 0 .3rem; font-size: 1rem }
.failed { color: #a4161a; font-weight: 600 }
.lane { display: grid; grid-template-columns: 6rem 11rem 1fr; align-items: center; margin: 2px 0; font-size: .85rem }
.bar { position: relative; height: 1.5rem }
.bar span { position: absolute; top: 0; height: 100%; min-width: 2px; overflow: hidden; white-space: nowrap; text-indent: .3rem; line-height: 1.5rem }
.calls span { overflow: visible; border-left: 2px solid #1c2330 }
.axis span { overflow: visible; color: #525b6b; border-left: 1px solid #c9ced8 }
.key span { padding: .1rem .5rem; margin-right: .4rem }
.node0 { background: #bcd7f5 } .node1 { background: #c5e8c8 } .node2 { background: #ddd0f2 }
.down { background: #b3181d; color: #fff; z-index: 1 } .two { background: #f5b942 } .unserved { background: #f3b4b6 }
dt { float: left; width: 8rem; font-weight: 600 } dd { margin-left: 8rem }`;

const meaningOfVerdicts: Readonly<Record<Verdict, string>> = {
  passed: 'The script succeeded, and interrupted nothing.',
  same: 'Pacemaker is as good as Keepalived.',
  better: 'Pacemaker is better than Keepalived.',
  different: 'The VIPs ended on another node, as announced or because either node is right.',
  announced: 'Pacemaker is worse, but within a limit that MIGRATION.md states.',
  worse: 'Pacemaker is worse, and MIGRATION.md does not announce it. The rehearsal fails.',
  failed: 'A script failed, or it interrupted a VIP or its service. The rehearsal fails.',
  'not compared': 'The event was caused only under Keepalived.',
};

const nodeColourCount = 3;
/** A label needs about this share of the time axis for each character. In a narrower phase, only the tooltip has it. */
const axisSharePerCharacter = 0.014;

/** Renders the result as a page without scripts or external files: the table, and a timeline for each event. */
export function renderRehearsalAsHtml(rehearsal: Rehearsal): string {
  const bodies = rehearsal.events.map((event) => {
    const rows = listRowsOfEvent(event, rehearsal).map(
      (cells) => `<tr>${cells.map((cell) => tag('td', cell)).join('')}</tr>`,
    );
    return `<tbody${failsRehearsal(event) ? ' class="failed"' : ''}>${rows.join('')}</tbody>`;
  });
  const lines = [
    '<!doctype html>',
    '<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    tag('title', `Rehearsal of ${rehearsal.nodes.join(', ')}`),
    `<style>${styles}</style></head><body><main>`,
    tag('h1', `Rehearsal of ${rehearsal.nodes.join(', ')}`),
    tag(rehearsal.passed ? 'p' : 'p class="failed"', describeOutcome(rehearsal)),
    tag('p', describeSetup(rehearsal)),
    `<table><thead><tr>${tableHead.map((cell) => tag('th', cell)).join('')}</tr></thead>`,
    ...bodies,
    '</table>',
    tag('h2', 'Verdicts'),
    `<dl>${Object.entries(meaningOfVerdicts)
      .map(([verdict, meaning]) => tag('dt', verdict) + tag('dd', meaning))
      .join('')}</dl>`,
    ...listExplanations(rehearsal).map(
      ([heading, items]) => `${tag('h2', heading)}<ul>${items.map((item) => tag('li', item)).join('')}</ul>`,
    ),
    tag('h2', 'Timeline'),
    renderKey(rehearsal.nodes),
    ...rehearsal.events.flatMap((event) => renderTimeline(event, rehearsal.nodes)),
    '</main></body></html>',
  ];
  return `${lines.join('\n')}\n`;
}

function renderKey(nodes: readonly string[]): string {
  const entries = [
    ...nodes.map((node, at) => tag(`span class="node${at % nodeColourCount}"`, `answered by ${node}`)),
    tag('span class="two"', 'two owners'),
    tag('span class="unserved"', 'the VIP is up, but requests fail'),
    tag('span class="down"', 'the VIP is down'),
  ];
  return `<p class="key">${entries.join(' ')}</p>`;
}

/** Both systems of an event share one time axis, which begins when the event was caused. */
function renderTimeline(event: JudgedEvent, nodes: readonly string[]): string[] {
  const { title, keepalived, pacemaker, script, reasons } = event;
  const totalMs = Math.max(keepalived?.durationMs ?? 0, pacemaker?.durationMs ?? 0);
  if (totalMs === 0) return [];
  const toPercent = (timeMs: number): string => formatShare(timeMs, totalMs);
  const renderLanes = (system: string, observation: Observation | undefined): string[] => [
    ...(observation?.vips ?? []).map((vip, at) =>
      renderLane(
        at === 0 ? system : '',
        vip.address,
        '',
        renderPhases(vip, observation?.durationMs ?? 0, nodes, totalMs),
      ),
    ),
    ...(observation?.notifyCalls ?? []).map(({ atMs, node, owner, state }) =>
      renderLane('', `notify ${owner}`, 'calls', [
        tag(`span style="left:${toPercent(atMs)}"`, `${node} ${state}`),
      ]),
    ),
  ];
  const stepMs = [1000, 2000, 5000, 10_000, 30_000].find((step) => totalMs / step <= 12) ?? 60_000;
  const ticks = Array.from({ length: Math.ceil(totalMs / stepMs) }, (_, at) =>
    tag(`span style="left:${toPercent(at * stepMs)}"`, formatSeconds(at * stepMs)),
  );
  return [
    tag(failsRehearsal(event) ? 'h3 class="failed"' : 'h3', `${title}: ${event.verdict}`),
    ...(reasons.length > 0 ? [tag('p', reasons.join(' '))] : []),
    ...renderLanes('Keepalived', keepalived),
    ...renderLanes(script ? '' : 'Pacemaker', pacemaker),
    renderLane('', '', 'axis', ticks),
  ];
}

const renderLane = (system: string, subject: string, kind: string, spans: readonly string[]): string =>
  `<div class="lane">${tag('b', system)}${tag('span', subject)}<div class="bar ${kind}">${spans.join('')}</div></div>`;

const formatShare = (timeMs: number, totalMs: number): string =>
  `${((100 * Math.max(0, timeMs)) / totalMs).toFixed(2)}%`;

function classifyPhase(
  phase: ProbePhase,
  isPinged: boolean,
  nodes: readonly string[],
): [kind: string, label: string] {
  const holders = phase.holders.join(' + ');
  if (isDown(phase, isPinged)) return ['down', 'down'];
  if (phase.holders.length > 1) return ['two', holders];
  if (failsRequests(phase, isPinged)) return ['unserved', `${holders} fails`];
  return [`node${Math.max(0, nodes.indexOf(holders)) % nodeColourCount}`, holders];
}

function renderPhases(
  { phases, isPinged }: VipHistory,
  durationMs: number,
  nodes: readonly string[],
  totalMs: number,
): string[] {
  return phases.flatMap((phase, at) => {
    const [startMs, endMs] = [Math.max(0, phase.atMs), phases[at + 1]?.atMs ?? durationMs];
    if (endMs <= startMs) return [];
    const [kind, label] = classifyPhase(phase, isPinged, nodes);
    const hint = quote(`${label}: ${formatSeconds(startMs)} to ${formatSeconds(endMs)}`);
    const position = `left:${formatShare(startMs, totalMs)};width:${formatShare(endMs - startMs, totalMs)}`;
    const fits = (endMs - startMs) / totalMs >= (label.length + 1) * axisSharePerCharacter;
    return tag(`span class="${kind}" style="${position}" title=${hint}`, fits ? label : '');
  });
}

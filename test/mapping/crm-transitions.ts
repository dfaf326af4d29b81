import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emitTarget } from '../../src/emit/targets/target.ts';
import type { Attributes } from '../../src/plan/pacemaker-state.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { setNodeAttributes, setOnlineNodes } from '../../src/verify/simulated-cib.ts';

/** What Pacemaker's scheduler decides after an event. An action has a name such as `haproxy_stop_0 lb1`. */
export interface Transition {
  /** The lines of crm_simulate's summary, such as `Recover haproxy:0 ( lb1 )`. */
  readonly summary: readonly string[];
  /** For each running member of a group, its node after the transition. */
  readonly started: ReadonlyMap<string, string>;
  /** True if the action `later` cannot begin before the action `earlier` has ended. */
  waitsFor(later: string, earlier: string): boolean;
}

/** A cluster that exists only as a CIB file, and that crm_simulate takes from one transition to the next. */
export class SimulatedCluster {
  private cib: string;
  private readonly attributes: Attributes;

  /** Starts all resources of the plan. Every node has the given attributes. */
  constructor(plan: Plan, attributes: Attributes) {
    this.attributes = attributes;
    const nodes = new Map(plan.nodes.map(({ name }) => [name, attributes]));
    this.cib = setOnlineNodes(emitTarget(plan, 'cib.xml').value ?? '', nodes);
    this.runTransition();
  }

  /** Gives a node these attributes in addition to the initial ones. */
  setAttributes(node: string, attributes: Attributes): this {
    this.cib = setNodeAttributes(this.cib, node, { ...this.attributes, ...attributes });
    return this;
  }

  /** Returns a cluster in the same state, which saves the transition that starts all resources. */
  copy(): SimulatedCluster {
    return Object.assign(Object.create(SimulatedCluster.prototype), this);
  }

  addConstraint(xml: string): this {
    this.cib = this.cib.replace('</constraints>', `${xml}</constraints>`);
    return this;
  }

  /** Runs the next transition, with further options of crm_simulate such as `--op-inject`. */
  runTransition(...options: readonly string[]): Transition {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-transition-'));
    try {
      const [cib, dot] = [join(folder, 'cib.xml'), join(folder, 'graph.dot')];
      writeFileSync(cib, this.cib);
      const files = ['--xml-file', cib, '--save-output', cib, '--save-dotfile', dot];
      const output = execFileSync('crm_simulate', ['--simulate', ...files, ...options], { encoding: 'utf8' });
      this.cib = readFileSync(cib, 'utf8');
      return parseTransition(output, readFileSync(dot, 'utf8'));
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}

function parseTransition(output: string, graph: string): Transition {
  // A bold edge is an ordering that Pacemaker enforces in this transition.
  const edges = [...graph.matchAll(/^"(.+)" -> "(.+)" \[ style = bold\]/gm)];
  const summary = output.match(/(?<=^ *\* )(?:Start|Stop|Move|Migrate|Recover|Restart) .*?\)/gm) ?? [];
  const revised = output.slice(output.indexOf('Revised Cluster Status'));
  const started = [...revised.matchAll(/^ *\* (\S+)\s+\(\S+\):\s+Started (\S+)/gm)];
  return {
    started: new Map(started.map(([, id = '', node = '']) => [id, node])),
    summary: summary.map((line) => line.replace(/\s+/g, ' ')),
    waitsFor(later, earlier) {
      const reached = new Set([earlier]);
      for (const action of reached)
        for (const [, from, to = ''] of edges) if (from === action) reached.add(to);
      return reached.has(later);
    },
  };
}

import type { VrrpScript } from '../../keepalived/node-configuration.ts';
import type { BfdInstance } from '../../keepalived/tracking/bfd-instance.ts';
import type { TrackedFile, TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';

/** A tracked object by its name, with the block that defines it; an interface has none. */
export interface Definition {
  readonly name: string;
  readonly directive?: BoundDirective;
}

/** A tracked object by its name, and the agents that monitor it. */
export interface ObjectCheck<One> {
  readonly name: string;
  /** The common key of its effects. */
  readonly key: string;
  /** One agent for all nodes whose definition is the same. */
  readonly variants: readonly Variant<One>[];
  /** Groups for which a service of the companion file replaces its weight. */
  readonly notCountedBy?: ReadonlySet<string>;
  /** Groups that use it, but whose entries another rule handles. */
  readonly spokenForIn?: ReadonlySet<string>;
}

export interface Variant<One> {
  /** Id of the agent. */
  readonly id: string;
  /** Of the node, kept by the agent. */
  readonly attribute: string;
  readonly definition: One;
  /** The definitions of the nodes that have a file. */
  readonly directives: readonly BoundDirective[];
  readonly nodes: readonly string[];
}

/** The checks that the groups need, by their kind. */
export type Checks = {
  readonly scripts: readonly ObjectCheck<VrrpScript>[];
  readonly links: readonly ObjectCheck<Definition>[];
  readonly files: readonly ObjectCheck<TrackedFile>[];
  readonly processes: readonly ObjectCheck<TrackedProcess>[];
  readonly sessions: readonly ObjectCheck<BfdInstance>[];
};

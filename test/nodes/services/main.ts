// `npm run tool -- prove:services` plays the same events under Keepalived and under Pacemaker, on a pair with a quorum
// device. judge.ts has the rule by which it fails.
//
//   --managed              Adds --manage-services.
//   --update               Migrates with KP2PCM_RELEASE, and updates the cluster with these sources.
//   --busy                 Keeps Pacemaker from throttling itself, and only prints the missed times of the fixed events.
// KP2PCM_RELEASE=CHECKOUT uses the built command of another release, and KP2PCM_SUITE=trixie selects Debian 13.
//
// By default, it plays fixed events with nginx and haproxy, and also checks the estimates of the report.
//   --record               Plays three rounds, and writes the results into docs/reference/measured.md.
//   --without-keepalived   Plays the events only under Pacemaker.
//   --only PATTERN         Plays only the events whose titles match.
//   --three-nodes          Uses three nodes and no quorum device.
//   --nopreempt            Uses nopreempt, and checks without weights.
//
// With --seed NUMBER, it plays three known pairs of faults and then drawn ones, with squid and other slow servers.
//   --events COUNT         Draws this many pairs instead of 20.
//   --only PATTERN         Uses only the services whose names match.
//   --only-drawn           Leaves out the known pairs.
//   --watch SECONDS        Ends an event after this time if all services answer, and not after the plan's longest timeout.
import { options } from './options.ts';

await (options.seed === undefined ? import('./fixed-run.ts') : import('./drawn-run.ts'));

/**
 * The control plane. It acts beside the leader of the system group only, and stores every decision
 * as items of that group. This package only wires the features and dispatches to them.
 *
 * <pre>
 * features   tables, streams, nodes, cleanup, placement, splits
 * shared     context
 * below it   memds, reports, records
 * </pre>
 *
 * A package uses only those that follow it in this list.
 */
@NullMarked
package dev.stator.controlplane.autoadmin;

import org.jspecify.annotations.NullMarked;

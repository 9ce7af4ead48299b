/**
 * Splits on a storage node, and which replica owns which keys of the store.
 *
 * <p>A split passes through these classes, in this order:
 *
 * <ol>
 *   <li>{@code Heat} or {@code ItemCountScan} finds a partition above the {@code SplitLimits}, and
 *       a key among its {@code SplitPoints}.
 *   <li>In auto-admin, {@code SplitSelector} chooses the split and {@code SplitCoordinator}
 *       requests it.
 *   <li>{@link SplitRequests} holds the request on the leader's shard.
 *   <li>{@code SplitProposer} drains the partition and proposes the entry.
 *   <li>{@link SplitApplier} creates the child on each member, and applies the entry with {@code
 *       SplitRows}.
 *   <li>{@code SplitHistory} keeps the result in the parent's state.
 * </ol>
 */
@NullMarked
package dev.stator.storagenode.shard.split;

import org.jspecify.annotations.NullMarked;

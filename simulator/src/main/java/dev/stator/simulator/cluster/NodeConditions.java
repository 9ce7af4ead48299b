package dev.stator.simulator.cluster;

import dev.stator.generator.Withers;
import dev.stator.simulator.engine.Latency;

/**
 * How fast a machine's disk and store are.
 *
 * @param sync of the log
 * @param apply of a batch to the store
 * @param read of an item or a page
 * @param flushEvery between two flushes of the store: what is not flushed is lost in a crash
 * @param itemCacheBytes how much a shard caches of its store
 */
@Withers
public record NodeConditions(
        Latency sync, Latency apply, Latency read, Latency flushEvery, long itemCacheBytes)
        implements NodeConditionsWithers {}

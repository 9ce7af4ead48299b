/**
 * Stator beside other databases: bin/bench-peers, bin/bench-latency, bin/bench-tests and
 * bin/bench-vectors.
 */
@NullMarked
package dev.stator.benchmarks.peers;

import org.jspecify.annotations.NullMarked;

/**
 * The writes and reads that a partition asks of its node's store. The stores are in the module
 * {@code storage-engine}.
 */
@NullMarked
package dev.stator.protocol.store;

import org.jspecify.annotations.NullMarked;

/**
 * The store of a node, shared by all its replicas: {@link
 * dev.stator.storageengine.store.RocksPartitionStore} on disk and {@link
 * dev.stator.storageengine.store.MemoryPartitionStore}, its twin in memory. One suite of tests
 * holds for both.
 */
@NullMarked
package dev.stator.storageengine.store;

import org.jspecify.annotations.NullMarked;

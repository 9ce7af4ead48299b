/**
 * The store of a node, shared by all its replicas: {@link
 * dev.stator.storageengine.store.RocksPartitionStore} on disk and {@link
 * dev.stator.storageengine.store.MemoryPartitionStore} in memory. Both pass the same tests.
 */
@NullMarked
package dev.stator.storageengine.store;

import org.jspecify.annotations.NullMarked;

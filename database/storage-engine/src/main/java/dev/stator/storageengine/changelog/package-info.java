/**
 * What happened to the replication groups of a node, for everything that follows it: committed log
 * entries in files that are never changed once they are sealed.
 */
@NullMarked
package dev.stator.storageengine.changelog;

import org.jspecify.annotations.NullMarked;

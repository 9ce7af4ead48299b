/**
 * The change log: a node's committed log entries for streams and lagging members, in files that
 * never change once they are sealed.
 */
@NullMarked
package dev.stator.storageengine.changelog;

import org.jspecify.annotations.NullMarked;

/** Decides whether a shard may lead, and moves leaderships to other nodes. */
@NullMarked
package dev.stator.core.node.leadership;

import org.jspecify.annotations.NullMarked;

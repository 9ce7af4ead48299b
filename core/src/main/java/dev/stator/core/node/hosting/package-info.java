/** Opens, creates and drops the replicas of a shard, and answers for those that are gone. */
@NullMarked
package dev.stator.core.node.hosting;

import org.jspecify.annotations.NullMarked;

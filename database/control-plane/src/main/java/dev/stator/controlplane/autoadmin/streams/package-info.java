/**
 * Describes streams, keeps their tags and policies, rolls their shards over, and forgets them after
 * the retention period. {@code StreamAdmin} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.streams;

import org.jspecify.annotations.NullMarked;

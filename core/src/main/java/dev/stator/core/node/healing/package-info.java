/** Copies stream records from the nodes that have them to the replicas that lack them. */
@NullMarked
package dev.stator.core.node.healing;

import org.jspecify.annotations.NullMarked;

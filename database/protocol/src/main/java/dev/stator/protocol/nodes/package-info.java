/** The list of a cluster's nodes, with their roles and their usage. */
@NullMarked
package dev.stator.protocol.nodes;

import org.jspecify.annotations.NullMarked;

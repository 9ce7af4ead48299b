/** Describes partitions and their replicas: members, positions, sizes and request rates. */
@NullMarked
package dev.stator.protocol.partitions;

import org.jspecify.annotations.NullMarked;

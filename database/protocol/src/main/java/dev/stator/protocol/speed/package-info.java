/** Finds the nodes that are much slower than the others, and paces the return of their work. */
@NullMarked
package dev.stator.protocol.speed;

import org.jspecify.annotations.NullMarked;

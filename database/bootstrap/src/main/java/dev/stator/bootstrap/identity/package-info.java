/** Who a node is, kept in its data directory. */
@NullMarked
package dev.stator.bootstrap.identity;

import org.jspecify.annotations.NullMarked;

/** The embedded cluster of {@code stator start}: three nodes in one process. */
@NullMarked
package dev.stator.server.embedded;

import org.jspecify.annotations.NullMarked;

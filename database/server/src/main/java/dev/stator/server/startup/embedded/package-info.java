/** The embedded cluster of {@code stator start}: three nodes in one process. */
@NullMarked
package dev.stator.server.startup.embedded;

import org.jspecify.annotations.NullMarked;

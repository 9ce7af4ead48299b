/** The process of {@code stator node}, and the launcher that starts it or an embedded cluster. */
@NullMarked
package dev.stator.server.startup.process;

import org.jspecify.annotations.NullMarked;

/** The memory budget of a process, and the shares that its parts take of it. */
@NullMarked
package dev.stator.server.config.memory;

import org.jspecify.annotations.NullMarked;

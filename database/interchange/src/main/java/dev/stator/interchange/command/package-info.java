/** What the two programs behind the command {@code stator} share: its commands and their help. */
@NullMarked
package dev.stator.interchange.command;

import org.jspecify.annotations.NullMarked;

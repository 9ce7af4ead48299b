/** What the server has for the console: its files. The console itself is in {@code console/}. */
@NullMarked
package dev.stator.server.console;

import org.jspecify.annotations.NullMarked;

/**
 * The server's side of the console: its files, and the conversion of files with items. The console
 * itself is in {@code database/console}.
 */
@NullMarked
package dev.stator.server.endpoint.console;

import org.jspecify.annotations.NullMarked;

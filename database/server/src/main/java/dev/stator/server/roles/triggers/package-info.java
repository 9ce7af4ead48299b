/** Runs triggers in a process: filters and encodes stream records, and posts them to functions. */
@NullMarked
package dev.stator.server.roles.triggers;

import org.jspecify.annotations.NullMarked;

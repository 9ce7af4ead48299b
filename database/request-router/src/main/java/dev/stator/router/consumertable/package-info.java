/**
 * Reads and writes the internal table that holds event source mappings, leases, cursors and the
 * progress of global tables. The operations of the API and the consumers share it.
 */
@NullMarked
package dev.stator.router.consumertable;

import org.jspecify.annotations.NullMarked;

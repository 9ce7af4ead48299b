/**
 * The messages about the archive and its backups between auto-admin, the spools and the archiver.
 */
@NullMarked
package dev.stator.protocol.archive;

import org.jspecify.annotations.NullMarked;

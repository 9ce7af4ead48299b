/**
 * What auto-admin, the spools and the archiver tell each other about the archive and its backups.
 */
@NullMarked
package dev.stator.protocol.archive;

import org.jspecify.annotations.NullMarked;

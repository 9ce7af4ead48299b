/**
 * Directs the archive: claims its epoch, gives the spools their orders, and passes their reports to
 * the archiver. {@code ArchiveAdmin} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.archive;

import org.jspecify.annotations.NullMarked;

/** The manifest: which sorted runs an archive has, and which points in time they can restore. */
@NullMarked
package dev.stator.archive.manifest;

import org.jspecify.annotations.NullMarked;

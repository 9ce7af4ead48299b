/** A node's spool on disk, and the uploader that turns its files into log objects. */
@NullMarked
package dev.stator.archive.spool;

import org.jspecify.annotations.NullMarked;

/**
 * The archiver: compacts log objects into sorted runs, merges and checks these, and deletes what
 * has expired.
 */
@NullMarked
package dev.stator.archive.compaction;

import org.jspecify.annotations.NullMarked;

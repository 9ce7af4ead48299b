/** Moves the data of jobs: the worker, and the loader that writes items into a restored table. */
@NullMarked
package dev.stator.archive.jobs;

import org.jspecify.annotations.NullMarked;

/** Moves the data of exports and imports, on the thread of the worker of jobs. */
@NullMarked
package dev.stator.archive.importexport;

import org.jspecify.annotations.NullMarked;

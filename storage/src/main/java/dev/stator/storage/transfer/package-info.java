/** Moves the data of exports and imports, on the thread of the worker of jobs. */
@NullMarked
package dev.stator.storage.transfer;

import org.jspecify.annotations.NullMarked;

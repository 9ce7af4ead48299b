/** Begins exports and imports, runs them as jobs, and keeps their records. */
@NullMarked
package dev.stator.core.autoadmin.transfers;

import org.jspecify.annotations.NullMarked;

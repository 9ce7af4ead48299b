/** Begins exports and imports, runs them as jobs, and keeps their records. */
@NullMarked
package dev.stator.controlplane.autoadmin.importexport;

import org.jspecify.annotations.NullMarked;

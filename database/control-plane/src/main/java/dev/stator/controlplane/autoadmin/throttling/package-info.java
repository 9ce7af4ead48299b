/** Stores and distributes the setting of throttling, and raises on-demand capacity after peaks. */
@NullMarked
package dev.stator.controlplane.autoadmin.throttling;

import org.jspecify.annotations.NullMarked;

/** The clients that use the cluster through the API, and their tables. */
@NullMarked
package dev.stator.simulator.workload;

import org.jspecify.annotations.NullMarked;

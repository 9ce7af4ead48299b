/** Drives jobs: hands them to the worker, stores their checkpoints, and ends them. */
@NullMarked
package dev.stator.controlplane.autoadmin.jobs;

import org.jspecify.annotations.NullMarked;

/**
 * What every feature of the control plane builds on: {@code AdminContext}, the port to the process,
 * the base of clients' changes, the errors and the event log. It knows no feature.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.context;

import org.jspecify.annotations.NullMarked;

/**
 * Auto-admin, which acts only beside the leader of the system group and keeps its records in that
 * group. This package wires the features and dispatches to them. ARCHITECTURE.md lists their
 * packages.
 */
@NullMarked
package dev.stator.controlplane.autoadmin;

import org.jspecify.annotations.NullMarked;

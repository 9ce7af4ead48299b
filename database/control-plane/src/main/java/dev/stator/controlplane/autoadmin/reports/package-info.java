/**
 * Holds what auto-admin has heard from nodes: the leaders and sizes of groups, the usage of disks
 * and processors, and which nodes are away. None of it is stored.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.reports;

import org.jspecify.annotations.NullMarked;

/**
 * Holds what nodes have reported to auto-admin: the leaders and sizes of groups, the usage of disks
 * and processors, and which nodes are down. None of it is stored.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.reports;

import org.jspecify.annotations.NullMarked;

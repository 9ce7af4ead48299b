/**
 * Decides which nodes host each group. {@code Placement} chooses the members of a new group; {@code
 * ReplicaMover} changes them when nodes fail, leave, fill up or run hot.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.placement;

import org.jspecify.annotations.NullMarked;

/**
 * Multi-Paxos with leader leases, for a log of opaque payloads. {@link ReplicationGroup} is one
 * member of a group.
 */
@NullMarked
package dev.stator.replication;

import org.jspecify.annotations.NullMarked;

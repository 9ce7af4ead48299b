/**
 * Carries messages between the processes of a cluster, as checksummed frames of bounded size over
 * TCP. Each connection is addressed to one node.
 */
@NullMarked
package dev.stator.server.network.rpc;

import org.jspecify.annotations.NullMarked;

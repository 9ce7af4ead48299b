/**
 * Connects clients to the cluster: the HTTP listener, its access keys, and the request routers of a
 * process.
 */
@NullMarked
package dev.stator.server.endpoint;

import org.jspecify.annotations.NullMarked;

/**
 * The HTTP server of the client port (HTTP/1.1), on Netty.
 *
 * <p>A connection belongs to one event loop, which does everything for it: it assembles requests
 * ({@link dev.stator.server.endpoint.http.HttpConnection}), has their protocol check and parse them
 * ({@link dev.stator.server.endpoint.http.ClientProtocol}), dispatches each as an {@link
 * dev.stator.server.endpoint.http.ApiCall}, and writes the answers in the order of the requests.
 * Answers may come from any thread.
 *
 * <p>Every resource that a client uses is bounded: see {@link
 * dev.stator.server.endpoint.http.HttpServerConfig}.
 */
@NullMarked
package dev.stator.server.endpoint.http;

import org.jspecify.annotations.NullMarked;

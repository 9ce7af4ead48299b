/**
 * The JSON form of the API (protocol AWS JSON 1.0). Requests are read directly from a streaming
 * parser into the records of {@code dev.stator.api.shapes}, and responses are written directly from
 * them. The <i>service model</i> is AWS's published definition of the API's members and their
 * constraints.
 *
 * <p>Errors take precedence in DynamoDB's order: invalid JSON, members of the wrong JSON type,
 * violated constraints (all in one message), then invalid attribute values. A request is read in
 * one pass, so the last two kinds are collected while reading and thrown at the end.
 */
@NullMarked
package dev.stator.server.endpoint.json;

import org.jspecify.annotations.NullMarked;

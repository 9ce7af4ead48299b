/** Keeps the recent requests, so that a test can see what its application has sent. */
@NullMarked
package dev.stator.server.endpoint.requests;

import org.jspecify.annotations.NullMarked;

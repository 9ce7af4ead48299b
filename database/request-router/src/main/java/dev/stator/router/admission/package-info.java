/**
 * Queues the requests that a router cannot start yet, and builds the errors of those that it
 * throttles.
 */
@NullMarked
package dev.stator.router.admission;

import org.jspecify.annotations.NullMarked;

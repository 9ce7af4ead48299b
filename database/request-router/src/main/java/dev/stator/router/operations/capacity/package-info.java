/** What operations report of the capacity that they consumed. */
@NullMarked
package dev.stator.router.operations.capacity;

import org.jspecify.annotations.NullMarked;

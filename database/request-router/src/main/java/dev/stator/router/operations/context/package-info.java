/** What an operation is given by the router that runs it, and what it asks. */
@NullMarked
package dev.stator.router.operations.context;

import org.jspecify.annotations.NullMarked;

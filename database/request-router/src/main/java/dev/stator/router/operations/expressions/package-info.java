/** The expressions of requests, and the parameters that came before them. */
@NullMarked
package dev.stator.router.operations.expressions;

import org.jspecify.annotations.NullMarked;

/** Answers the calls of operators. */
@NullMarked
package dev.stator.router.operations.admin;

import org.jspecify.annotations.NullMarked;

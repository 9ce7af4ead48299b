/** Answers the calls of operators. */
@NullMarked
package dev.stator.core.operations.admin;

import org.jspecify.annotations.NullMarked;

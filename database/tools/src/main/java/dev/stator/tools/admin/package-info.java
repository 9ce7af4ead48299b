/** The client of the operations of operators. */
@NullMarked
package dev.stator.tools.admin;

import org.jspecify.annotations.NullMarked;

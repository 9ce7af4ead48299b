/** The calls of operators and their answers, which the server, the tools and the console share. */
@NullMarked
package dev.stator.model.admin;

import org.jspecify.annotations.NullMarked;

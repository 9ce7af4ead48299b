/**
 * {@code stator fuzz}: sends seeded mutations of valid requests of every operation, and checks the
 * server's responses.
 */
@NullMarked
package dev.stator.tools.fuzz;

import org.jspecify.annotations.NullMarked;

/** The client of the admin API. */
@NullMarked
package dev.stator.tools.admin;

import org.jspecify.annotations.NullMarked;

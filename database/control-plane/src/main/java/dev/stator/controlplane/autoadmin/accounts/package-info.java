/** Removes all that an account has, for a reset between tests. */
@NullMarked
package dev.stator.controlplane.autoadmin.accounts;

import org.jspecify.annotations.NullMarked;

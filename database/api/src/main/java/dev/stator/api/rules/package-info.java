/**
 * The rules for creating, changing and describing tables. A router applies them to a request, and
 * auto-admin to the stored table.
 */
@NullMarked
package dev.stator.api.rules;

import org.jspecify.annotations.NullMarked;

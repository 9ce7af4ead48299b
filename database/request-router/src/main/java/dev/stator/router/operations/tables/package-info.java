/** Tables, their settings, tags and policies. */
@NullMarked
package dev.stator.router.operations.tables;

import org.jspecify.annotations.NullMarked;

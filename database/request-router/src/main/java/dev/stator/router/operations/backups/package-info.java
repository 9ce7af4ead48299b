/** Backups, point-in-time recovery, exports and imports. */
@NullMarked
package dev.stator.router.operations.backups;

import org.jspecify.annotations.NullMarked;

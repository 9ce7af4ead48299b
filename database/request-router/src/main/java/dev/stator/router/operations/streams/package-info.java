/** The operations that read the streams of tables. */
@NullMarked
package dev.stator.router.operations.streams;

import org.jspecify.annotations.NullMarked;

/** Query, Scan and SearchVectors. */
@NullMarked
package dev.stator.router.operations.queries;

import org.jspecify.annotations.NullMarked;

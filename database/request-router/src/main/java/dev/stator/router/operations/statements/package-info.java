/** PartiQL statements, one by one, in batches and in transactions. */
@NullMarked
package dev.stator.router.operations.statements;

import org.jspecify.annotations.NullMarked;

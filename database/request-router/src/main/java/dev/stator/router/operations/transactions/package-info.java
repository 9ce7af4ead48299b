/** TransactGetItems and TransactWriteItems. */
@NullMarked
package dev.stator.router.operations.transactions;

import org.jspecify.annotations.NullMarked;

/** Coordinates transactions, keeps their ledger, and recovers those that stall. */
@NullMarked
package dev.stator.router.transactions;

import org.jspecify.annotations.NullMarked;

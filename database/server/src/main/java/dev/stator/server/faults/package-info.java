/**
 * Makes {@code stator start} do what DynamoDB is allowed to do, to find the bugs of applications.
 *
 * <p>{@link dev.stator.server.faults.FaultHandler} stands before the routers, and gives an
 * operation a context that changes its calls and their answers. Routers, partitions and replication
 * know nothing of it.
 */
@NullMarked
package dev.stator.server.faults;

import org.jspecify.annotations.NullMarked;

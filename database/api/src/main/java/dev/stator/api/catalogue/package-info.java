/** The catalogue of operations: their names, audiences, IAM actions and metering. */
@NullMarked
package dev.stator.api.catalogue;

import org.jspecify.annotations.NullMarked;

/** IAM policies, and their evaluation. */
@NullMarked
package dev.stator.model.policy;

import org.jspecify.annotations.NullMarked;

/** Takes a cluster to a new build or configuration, one node at a time, and back if it is bad. */
@NullMarked
package dev.stator.tools.rollout;

import org.jspecify.annotations.NullMarked;

/** Lets the AWS SDK for Java call the nodes of a Stator cluster without a load balancer. */
@NullMarked
package dev.stator.routing;

import org.jspecify.annotations.NullMarked;

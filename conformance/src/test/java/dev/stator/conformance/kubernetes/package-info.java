/** The Helm chart and the plain manifest. No test here runs a container. */
@NullMarked
package dev.stator.conformance.kubernetes;

import org.jspecify.annotations.NullMarked;

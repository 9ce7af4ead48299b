/** Records who has called what, as JSON lines with the names of CloudTrail. */
@NullMarked
package dev.stator.server.security.audit;

import org.jspecify.annotations.NullMarked;

/**
 * Authenticates requests by AWS Signature Version 4 ("AWS Signature Version 4 for API requests",
 * IAM user guide), in the header and in the query form.
 */
@NullMarked
package dev.stator.server.security.signature;

import org.jspecify.annotations.NullMarked;

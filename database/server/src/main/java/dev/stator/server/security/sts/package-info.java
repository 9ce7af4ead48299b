/**
 * Temporary credentials: the calls of STS, web tokens, their issuers' keys, and the tokens of
 * sessions.
 */
@NullMarked
package dev.stator.server.security.sts;

import org.jspecify.annotations.NullMarked;

/** The buckets of exports and imports: folders of a directory, or those of an S3 server. */
@NullMarked
package dev.stator.server.roles.buckets;

import org.jspecify.annotations.NullMarked;

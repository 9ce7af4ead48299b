/** The object store that holds an archive, and the sealed blocks of which its objects consist. */
@NullMarked
package dev.stator.archive.objects;

import org.jspecify.annotations.NullMarked;

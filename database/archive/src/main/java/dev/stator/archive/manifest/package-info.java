/** The manifest: which layers an archive has, and which moments they give rightly. */
@NullMarked
package dev.stator.archive.manifest;

import org.jspecify.annotations.NullMarked;

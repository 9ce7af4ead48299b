/**
 * The parts of the archiver's work that read or write items. Any node can do them: they create
 * objects, delete none, and change no manifest.
 */
@NullMarked
package dev.stator.archive.parts;

import org.jspecify.annotations.NullMarked;

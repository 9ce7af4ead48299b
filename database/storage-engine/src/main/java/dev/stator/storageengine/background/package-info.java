/** Lets the threads of background work share the processors with requests. */
@NullMarked
package dev.stator.storageengine.background;

import org.jspecify.annotations.NullMarked;

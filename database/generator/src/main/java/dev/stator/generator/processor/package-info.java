/**
 * The annotation processor. {@link Shape} describes a type independently of any encoding, and each
 * emitter turns shapes into one {@link SourceFile}.
 */
@NullMarked
package dev.stator.generator.processor;

import org.jspecify.annotations.NullMarked;

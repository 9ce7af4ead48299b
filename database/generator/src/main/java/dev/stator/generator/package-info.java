/**
 * The annotations from which code is generated. Only the compiler reads them, so no program needs
 * this package at run time. docs/adr/codecs.md describes the encoding.
 */
@NullMarked
package dev.stator.generator;

import org.jspecify.annotations.NullMarked;

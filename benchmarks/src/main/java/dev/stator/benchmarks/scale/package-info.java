/** The control plane of a large cluster, with stubs for its storage nodes. */
@NullMarked
package dev.stator.benchmarks.scale;

import org.jspecify.annotations.NullMarked;

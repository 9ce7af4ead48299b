/** The threads and sockets with which a node enters its cluster, and keeps its entry up to date. */
@NullMarked
package dev.stator.server.startup.join;

import org.jspecify.annotations.NullMarked;

/** What auto-admin, the worker of jobs and the request routers hand each other. */
@NullMarked
package dev.stator.protocol.jobs;

import org.jspecify.annotations.NullMarked;

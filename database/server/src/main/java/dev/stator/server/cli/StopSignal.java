package dev.stator.server.cli;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SIGTERM, by which service managers stop a program. Left to itself the virtual machine ends with
 * 143 after it, which systemd takes for a failure.
 *
 * <p>The class that handles signals is named by reflection, because javac warns of each use in the
 * source, and no option or annotation stops that. It is in the module jdk.unsupported, which the
 * JDK keeps for as long as there is nothing in its place (JEP 260).
 */
final class StopSignal {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

    private StopSignal() {}

    /** Runs something, on a thread of its own, whenever the signal comes. */
    static void onStop(Runnable action) {
        InvocationHandler handler =
                (_, _, _) -> { // Nothing but handle is ever called.
                    action.run();
                    return null;
                };
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> receiver = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, receiver)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("TERM"),
                            Proxy.newProxyInstance(
                                    StopSignal.class.getClassLoader(),
                                    new Class<?>[] {receiver},
                                    handler));
        } catch (ReflectiveOperationException unavailable) {
            // The virtual machine was told to leave signals alone (-Xrs), or is not HotSpot.
            LOG.debug("SIGTERM stays with the virtual machine", unavailable);
        }
    }
}

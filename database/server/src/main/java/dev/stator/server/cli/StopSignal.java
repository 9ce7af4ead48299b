package dev.stator.server.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGTERM, with which service managers stop a program. By default the JVM then exits with
 * 143, which systemd treats as a failure.
 *
 * <p>The JDK's signal class is accessed by reflection, because javac warns of each direct use, and
 * no option or annotation suppresses that. The class is in the module jdk.unsupported, which the
 * JDK keeps until it has a replacement (JEP 260).
 */
final class StopSignal {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

    private StopSignal() {}

    /** Runs the action on a new thread whenever SIGTERM arrives. */
    static void onStop(Runnable action) {
        InvocationHandler handler =
                (_, _, _) -> { // The JVM calls only the proxy's method handle.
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
            // The JVM runs without signal handling (-Xrs), or is not HotSpot.
            LOG.debug("SIGTERM stays with the virtual machine", unavailable);
        }
    }

    /** Runs the action, on a thread of its own, when the standard input ends or fails. */
    static void onEndOfInput(Runnable action) {
        Thread.ofPlatform()
                .daemon()
                .name("end-of-input")
                .start(() -> {
                    try {
                        System.in.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException _) {
                        // No more input will come either.
                    }
                    action.run();
                });
    }
}

package dev.stator.server.cli;

import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Starts a server, prints its banner, and waits until it stops by itself or by a signal.
 *
 * <p>SIGTERM closes the server, and the command succeeds. Any other signal (Ctrl-C) makes the JVM
 * run its shutdown hooks. Our hook closes the server, and the process then exits with 128 + the
 * signal's number.
 */
final class ServerLifecycle {
    private ServerLifecycle() {}

    /** Starts a server, or throws the reason why it cannot start. */
    interface Starter {
        RunningServer start() throws StartException, InterruptedException;
    }

    /**
     * @param stopsOnEof whether the end of the standard input acts as SIGTERM
     */
    static ExitCode run(
            Starter start, Consumer<RunningServer> announce, Console console, boolean stopsOnEof)
            throws StartException, InterruptedException {
        Thread starter = Thread.currentThread();
        AtomicReference<Runnable> stop = new AtomicReference<>(starter::interrupt);
        AtomicBoolean isStopRequested = new AtomicBoolean();
        Runnable requestStop =
                () -> {
                    isStopRequested.set(true);
                    stop.get().run();
                };
        StopSignal.onStop(requestStop);
        if (stopsOnEof) {
            StopSignal.onEndOfInput(requestStop);
        }
        Thread interrupter = new Thread(starter::interrupt, "stop-starting");
        Runtime.getRuntime().addShutdownHook(interrupter);
        try (RunningServer server = start.start()) {
            stop.set(server::close);
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "stop"));
            Runtime.getRuntime().removeShutdownHook(interrupter);
            announce.accept(server);
            console.out().flush();
            HeapShrinker.start();
            GarbageBound.start();
            Optional<String> reason = server.awaitStop();
            return reason.map(line -> console.fail(ExitCode.FAILED, line)).orElse(ExitCode.OK);
        } catch (StartException | InterruptedException e) {
            if (isStopRequested.get()) {
                return ExitCode.OK;
            }
            throw e;
        }
    }
}

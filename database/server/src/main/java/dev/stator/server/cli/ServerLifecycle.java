package dev.stator.server.cli;

import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The life of a server inside of the command: started, announced, and stopped by a signal or by
 * itself.
 *
 * <p>SIGTERM closes the server, and then the command has done what it was asked. Any other signal
 * (Ctrl-C) makes the virtual machine run its shutdown hooks; ours closes the server, and the
 * process ends when it has stopped, with 128 + the signal's number.
 */
final class ServerLifecycle {
    private ServerLifecycle() {}

    /** Starts a server, or says why it cannot. */
    interface Starter {
        RunningServer start() throws StartException, InterruptedException;
    }

    static ExitCode run(Starter start, Consumer<RunningServer> announce, Console console)
            throws StartException, InterruptedException {
        Thread starter = Thread.currentThread();
        AtomicReference<Runnable> stop = new AtomicReference<>(starter::interrupt);
        AtomicBoolean isStopRequested = new AtomicBoolean();
        StopSignal.onStop(() -> {
            isStopRequested.set(true);
            stop.get().run();
        });
        Thread interrupter = new Thread(starter::interrupt, "stop-starting");
        Runtime.getRuntime().addShutdownHook(interrupter);
        try (RunningServer server = start.start()) {
            stop.set(server::close);
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "stop"));
            Runtime.getRuntime().removeShutdownHook(interrupter);
            announce.accept(server);
            console.out().flush();
            HeapShrinker.start();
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

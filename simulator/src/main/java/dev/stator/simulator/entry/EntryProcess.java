package dev.stator.simulator.entry;

import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.bootstrap.join.ClusterEntry;
import dev.stator.bootstrap.join.ClusterEntry.Entered;
import dev.stator.bootstrap.join.EntryConfig;
import dev.stator.bootstrap.join.EntryPort;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.bootstrap.join.MemberPort;
import dev.stator.bootstrap.join.StartRefusedException;
import dev.stator.bootstrap.join.StartResponder;
import dev.stator.bootstrap.join.StartingNode;
import dev.stator.model.Bytes;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.NodeClock;
import dev.stator.simulator.plant.StartBugs;
import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Runs the {@link ClusterEntry} of one process, from its start to its end. Once the node is a
 * member, it answers other nodes that start.
 */
public final class EntryProcess {
    /** The machine on which the process runs. */
    public interface Machine {
        NodeClock clock();

        /** Returns false for a version that closes the connection of a start check request. */
        boolean answersStartChecks();

        /** Runs the action now, or when the process resumes after a pause. */
        void run(Runnable action);
    }

    /** Receives the progress and the outcome of the start. */
    interface StartListener {
        /** Returns the identity for an empty directory. */
        UUID freshIdentity();

        /** An incarnation has begun, and other nodes may learn of its identity from now on. */
        void begins(NodeId identity);

        /** Starts the roles of a node that belongs to a cluster. */
        MemberPort entered(Disk disk, IdentityFiles.PlannedStart start, Entered cluster)
                throws IOException;

        /** The process must end. */
        void failed(Exception cause);
    }

    private final Machine machine;
    private final StartListener listener;
    private final StartContext context;
    private final String address;
    private final IdentityFiles files;
    private final SplittableRandom random;
    private final ClusterEntry entry;
    private Optional<IdentityFiles.PriorState> priorState = Optional.empty();
    private Optional<StartResponder> responder = Optional.empty();
    private boolean isAlive = true;

    EntryProcess(
            Machine machine,
            StartListener listener,
            StartContext context,
            EntryConfig config,
            Disk disk) {
        this.machine = machine;
        this.listener = listener;
        this.context = context;
        this.address = config.self().rpc();
        this.files = new IdentityFiles(disk);
        this.random = context.simulation().split();
        this.entry = new ClusterEntry(config, files, new Port());
    }

    void start() {
        context.handshakes().listen(address, new Listener());
        run(() -> entry.check(this::beginIncarnation));
    }

    private void beginIncarnation() throws IOException {
        priorState = Optional.of(files.priorState());
        IdentityFiles.PlannedStart start =
                files.planStart(listener.freshIdentity(), random.nextLong());
        start.incarnations().store(files.disk());
        NodeId self = start.identity().nodeId();
        listener.begins(self);
        UUID clusterId = new UUID(random.nextLong(), random.nextLong());
        entry.enter(
                files.disk(),
                new StartingNode(self, context.shards(), clusterId),
                entered -> {
                    MemberPort member = listener.entered(files.disk(), start, entered);
                    responder = Optional.of(entry.serve(entered, member));
                });
    }

    void end() {
        isAlive = false;
        context.handshakes().close(address);
    }

    private void run(EntryPort.Continuation continuation) {
        if (isAlive) {
            machine.run(() -> {
                try {
                    runOrUndo(continuation);
                } catch (IOException | RuntimeException e) {
                    listener.failed(e);
                }
            });
        }
    }

    private void runOrUndo(EntryPort.Continuation step) throws IOException {
        try {
            step.run();
        } catch (StartRefusedException e) {
            if (priorState.isPresent()) {
                files.undoStart(priorState.get(), true);
            }
            throw e;
        }
    }

    private final class Port implements EntryPort {
        @Override
        public long nanos() {
            return machine.clock().nanos();
        }

        @Override
        public void after(long nanos, Continuation step) {
            context.simulation().after(machine.clock().realNanos(nanos), () -> run(step));
        }

        @Override
        public Consumer<byte[]> senderTo(String name, String to) {
            return message ->
                    context.handshakes()
                            .send(address, to, StartBugs.message(context.bug(), message));
        }

        @Override
        public void ask(String name, String to, byte[] request, ResultHandler<Reply> then) {
            context.handshakes().ask(address, to, request, reply -> run(() -> then.accept(reply)));
        }

        @Override
        public int nextInt(int bound) {
            return random.nextInt(bound);
        }
    }

    private final class Listener implements HandshakeNetwork.Listener {
        @Override
        public void receive(byte[] message) {
            run(() -> entry.onMessage(message));
        }

        @Override
        public void answer(byte[] request, Consumer<EntryPort.Reply> reply) {
            Consumer<StartCheckMessage> answer =
                    message ->
                            reply.accept(
                                    new EntryPort.Reply.Answer(
                                            Bytes.wrap(
                                                    StartBugs.answer(context.bug(), message)
                                                            .encode())));
            run(() -> {
                if (!machine.answersStartChecks()) {
                    reply.accept(new EntryPort.Reply.HungUp());
                } else if (responder.isPresent()) {
                    responder.get().answerStartCheck(Handshake.senderOf(request), answer);
                } else {
                    answer.accept(new StartCheckMessage.InNoCluster());
                }
            });
        }
    }
}

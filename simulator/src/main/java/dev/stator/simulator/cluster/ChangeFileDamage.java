package dev.stator.simulator.cluster;

import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Damages the files of one machine's change log and backlog, whether or not its node runs. */
public final class ChangeFileDamage {
    private static final int BACKLOG_ONE_IN = 4;

    private final Machine node;
    private final SimulatedDisk disk;
    private boolean hasInjected;

    /** The machine whose files these are. */
    interface Machine {
        String name();

        Simulation simulation();

        Optional<ChangeLog> changes();

        Optional<StorePosition> position(GroupId group);

        /** Returns the expiry time of a record that is written now, by the machine's wall clock. */
        long expiryMillis();
    }

    ChangeFileDamage(Machine node, SimulatedDisk disk) {
        this.node = node;
        this.disk = disk;
    }

    /** Takes a node's report of lost changes. No crash and no torn write may cause one. */
    void reported(String loss) {
        if (!hasInjected) {
            throw new IllegalStateException(loss);
        }
        node.simulation().happened(RareEvent.CHANGES_FOUND_LOST);
    }

    /** Damages, shortens or removes a file, most often the newest; or removes all. */
    public void inject(SplittableRandom random) {
        try {
            List<String> files =
                    filesIn(
                            random.nextInt(BACKLOG_ONE_IN) == 0
                                    ? NodeFiles.BACKLOG_DIRECTORY
                                    : NodeFiles.CHANGES_DIRECTORY);
            if (files.isEmpty()) {
                files = filesIn(NodeFiles.CHANGES_DIRECTORY);
            }
            if (!files.isEmpty()) {
                hasInjected = true;
                node.simulation().note("on " + node.name() + ", " + inject(files, random));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> filesIn(String directory) throws IOException {
        return disk.list("").contains(directory)
                ? disk.list(directory).stream().map(name -> directory + "/" + name).toList()
                : List.of();
    }

    private String inject(List<String> files, SplittableRandom random) throws IOException {
        String newest =
                files.reversed().stream()
                        .filter(name -> name.endsWith(".open") || name.endsWith(".sealed"))
                        .findFirst()
                        .orElse(files.getLast());
        String file = random.nextBoolean() ? newest : files.get(random.nextInt(files.size()));
        int size = disk.content(file).length;
        return switch (size == 0 ? 0 : random.nextInt(5)) {
            case 0 -> {
                disk.remove(file);
                yield file + " is removed";
            }
            case 1 -> {
                disk.truncate(file, random.nextInt(size));
                yield file + " is shortened";
            }
            case 2 -> {
                disk.truncate(file, Math.max(0, size - DiskFile.PAGE_BYTES));
                disk.truncate(file, size);
                yield "the last page of " + file + " becomes zeros";
            }
            case 3 -> {
                disk.flipBit(file, random.nextLong((long) size * Byte.SIZE));
                yield "a bit of " + file + " flips";
            }
            default -> {
                for (String each : files) {
                    disk.remove(each);
                }
                yield "all files beside " + file + " are removed";
            }
        };
    }

    /**
     * Deletes the files that are older than this age before they expire, as when their space runs
     * out.
     */
    public void trim(long ageMillis) {
        long nowMillis = node.expiryMillis() - ageMillis;
        node.simulation().note("the change log of " + node.name() + " is trimmed");
        inLog(log -> {
            log.flush();
            log.deleteOld(nowMillis, group -> node.position(new GroupId(group)).isPresent());
        });
    }

    /** Reads all files, as the scrub does once a day. */
    public void reveal() {
        if (hasInjected) {
            inLog(log -> log.check(_ -> true));
        }
    }

    private interface LogAction {
        void run(ChangeLog log) throws IOException;
    }

    private void inLog(LogAction action) {
        Optional<ChangeLog> log = node.changes();
        try {
            if (log.isPresent()) {
                action.run(log.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

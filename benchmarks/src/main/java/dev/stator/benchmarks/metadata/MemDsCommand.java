package dev.stator.benchmarks.metadata;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Measures the heap that a MemDS node needs for each partition, and its lookups per second on one
 * core.
 */
public final class MemDsCommand {
    private static final String USAGE =
            "usage: bin/bench-memds [PARTITIONS [TABLES [ROUNDS]]], all above 0";
    private static final int WRONG_USAGE = 2;
    private static final int NODES = 1_000;
    private static final int ZONES = 3;
    private static final int CHUNK_PARTITIONS = 256;
    private static final int ROUND_LOOKUPS = 1_000_000;
    private static final NodeId NODE = new NodeId(1, 1);
    private static final Address ROUTER = new Address(NODE, Address.Role.ROUTER, 0);

    private final PrintStream out;
    private final PrintStream err;
    private final SplittableRandom random = new SplittableRandom(1);
    private final MemDs memDs = new MemDs(Address.memDs(NODE), this::answered, () -> {});
    private long pushes;
    private long groups;
    private long found;

    /** Keeps the JIT compiler from optimizing the creation of answers away. */
    private @Nullable Envelope lastAnswer;

    public MemDsCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code. */
    public int execute(List<String> arguments) {
        int[] numbers = {1_000_000, 100, 7};
        if (arguments.size() > numbers.length
                || !arguments.stream().allMatch(each -> each.matches("[1-9][0-9]{0,8}"))) {
            err.println(USAGE);
            return WRONG_USAGE;
        }
        Arrays.setAll(
                numbers,
                i -> i < arguments.size() ? Integer.parseInt(arguments.get(i)) : numbers[i]);
        if (numbers[0] < numbers[1]) {
            err.println("bin/bench-memds: fewer partitions than tables");
            return WRONG_USAGE;
        }
        measureHeap(numbers[0] / numbers[1], numbers[1]);
        measureLookups(numbers[1], numbers[2]);
        return 0;
    }

    private void answered(Envelope answer) {
        lastAnswer = answer;
        if (answer.message() instanceof PartitionFound reply && reply.route().isPresent()) {
            found++;
        }
    }

    private void measureHeap(int partitionsEach, int tables) {
        long before = heapBytes();
        long beganNanos = System.nanoTime();
        for (int table = 1; table <= tables; table++) {
            pushTable(new TableId(table), partitionsEach);
        }
        memDs.digest();
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        out.printf(
                Locale.ROOT,
                "%,d partitions of %,d tables on %,d nodes, told in %.1f s: %.1f bytes of heap each%n",
                groups,
                tables,
                NODES,
                seconds,
                (heapBytes() - before) / (double) groups);
    }

    private static long heapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private void pushTable(TableId id, int count) {
        TableDescriptor header =
                new TableDescriptor(
                        new TableIdentity("000000000000", "table-" + id.value(), id, 0),
                        TableStatus.ACTIVE,
                        TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S))),
                        TableSettings.of(TableSettings.Billing.provisioned(5, 5)),
                        List.of());
        List<TableEntry> changed = List.of(new TableEntry(header, 1, List.of()));
        TablePage none = new TablePage(TablePage.START, TablePage.START, List.of());
        for (int first = 0; first < count; first += CHUNK_PARTITIONS) {
            PushTables push = new PushTables(++pushes, 1, 0, changed, List.of(), none);
            PushChunks chunks = new PushChunks(push, List.of(chunk(id, first, count)));
            memDs.receive(new Envelope(Address.admin(NODE), Address.memDs(NODE), chunks), 0);
        }
    }

    /** Each partition has members of its own, and a leader. */
    private TableChunk chunk(TableId table, int first, int count) {
        List<OwnedPartition> partitions = new ArrayList<>();
        List<GroupRoute> routes = new ArrayList<>();
        for (int i = first; i < Math.min(count, first + CHUNK_PARTITIONS); i++) {
            long group = ++groups;
            List<Member> members = new ArrayList<>();
            for (int zone = 0; zone < ZONES; zone++) {
                members.add(
                        new Member(
                                new NodeId(zone, random.nextInt(NODES / ZONES)),
                                Member.Role.STORAGE));
            }
            List<MemberDescriptor> described = members.stream().map(Members::describe).toList();
            partitions.add(
                    new OwnedPartition(
                            table,
                            new PartitionDescriptor(
                                    group, KeyRange.segment(i, count), group, described)));
            routes.add(
                    new GroupRoute(
                            new GroupId(group),
                            members.getFirst().node(),
                            members,
                            1 + random.nextInt(1_000)));
        }
        return new TableChunk(table, count, partitions, routes);
    }

    private void measureLookups(int tables, int rounds) {
        double[] rates = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            long beganNanos = processorNanos();
            for (int i = 0; i < ROUND_LOOKUPS; i++) {
                lookUp(new TableId(1 + random.nextInt(tables)));
            }
            rates[round] = ROUND_LOOKUPS * 1e9 / (processorNanos() - beganNanos);
        }
        Invariants.check(
                found == (long) rounds * ROUND_LOOKUPS && lastAnswer != null,
                "a lookup found nothing",
                found,
                rounds);
        Arrays.sort(rates);
        out.printf(
                Locale.ROOT,
                "%,.0f lookups of random keys in a second of processor time (median of %d rounds, %,.0f to %,.0f)%n",
                rates[rounds / 2],
                rounds,
                rates[0],
                rates[rounds - 1]);
    }

    /** Returns the processor time of the whole process, so that garbage collection is included. */
    private static long processorNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private void lookUp(TableId table) {
        FindPartition lookup =
                new FindPartition(
                        1, table, new PartitionSelector.At(PlacementKey.atHash(random.nextLong())));
        memDs.receive(new Envelope(ROUTER, Address.memDs(NODE), lookup), 0);
    }
}

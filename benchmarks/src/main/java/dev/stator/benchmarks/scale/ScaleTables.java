package dev.stator.benchmarks.scale;

import dev.stator.api.rules.TableQuota;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.replication.GroupId;
import dev.stator.server.security.signature.CallerIdentity;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and splits the tables of a {@link ScaleCluster}, by the calls that clients and nodes
 * make.
 */
final class ScaleTables {
    private static final int CREATED_AT_ONCE = 16;
    private static final int POLL_MILLIS = 1;
    private static final int RETRY_MILLIS = 100;

    /**
     * Auto-admin plans splits twice a second. A random pause keeps the rounds out of step with
     * that.
     */
    private static final int PAUSE_MILLIS_MAX = 500;

    /**
     * The medians of some rounds.
     *
     * @param splitMillis from the leader's report of its size until the child is listed
     * @param recordMillis the part of that after the leader has made the split
     */
    record Times(double createMillis, double splitMillis, double recordMillis) {}

    private final ScaleCluster cluster;
    private final int partitions;
    private final SplittableRandom random = new SplittableRandom(1);
    private int tables;
    private int splits;

    ScaleTables(ScaleCluster cluster, int partitions) {
        this.cluster = cluster;
        this.partitions = partitions;
    }

    int count() {
        return tables;
    }

    long groups() {
        return (long) tables * partitions + splits;
    }

    static String name(int table) {
        return "table-" + table;
    }

    /** The first tables belong to the account of the clients. */
    private static String account(int table) {
        int number = table / TableQuota.TABLES_MAX;
        return number == 0
                ? CallerIdentity.ANY_ACCOUNT_ID
                : String.valueOf(200_000_000_000L + number);
    }

    private CompletableFuture<AdminResponse> create(int table) {
        return cluster.ask(
                new AdminRequest.CreateTable(
                        new TableDescriptor(
                                new TableIdentity(account(table), name(table), new TableId(0), 0),
                                TableStatus.CREATING,
                                TableSchema.of(KeySchema.of(new KeyAttribute("k", ScalarType.S))),
                                TableSettings.of(
                                        TableSettings.Billing.provisioned(
                                                1,
                                                (long) partitions
                                                        * InitialPartitions.WRITE_UNITS_EACH)),
                                List.of())));
    }

    /** Creates the table again if its creation was refused. */
    private boolean isActive(int table) {
        if (cluster.ask(new AdminRequest.DescribeTable(account(table), name(table))).join()
                instanceof AdminResponse.Table found) {
            return found.table().status() == TableStatus.ACTIVE;
        }
        create(table).join();
        return false;
    }

    /** Creates tables until they have so many groups, and all are ACTIVE. */
    void grow(long groups) throws IOException, InterruptedException {
        Deque<CompletableFuture<AdminResponse>> creating = new ArrayDeque<>();
        while (groups() < groups || !creating.isEmpty()) {
            if (groups() < groups && creating.size() < CREATED_AT_ONCE) {
                creating.add(create(tables++));
            } else {
                int oldest = tables - creating.size();
                creating.remove().join();
                cluster.await(name(oldest), RETRY_MILLIS, () -> isActive(oldest));
            }
        }
    }

    /** Each round creates one table, and splits a random partition. */
    Times time(int rounds) throws IOException, InterruptedException {
        long[][] nanos = new long[3][rounds];
        for (int round = 0; round < rounds; round++) {
            Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
            long began = System.nanoTime();
            grow(groups() + 1);
            nanos[0][round] = System.nanoTime() - began;
            long parent =
                    cluster.groupAfter(1 + random.nextLong(groups() - 1))
                            .orElseThrow(() -> new IOException("no auto-admin answers"))
                            .group();
            began = System.nanoTime();
            CompletableFuture<GroupId> split = cluster.stubNodes.triggerSplit(new GroupId(parent));
            cluster.await("a split", POLL_MILLIS, split::isDone);
            long splitAt = System.nanoTime();
            long child = split.join().value();
            cluster.await(
                    "a split's record",
                    POLL_MILLIS,
                    () ->
                            cluster.groupAfter(child - 1)
                                    .filter(next -> next.group() == child)
                                    .isPresent());
            nanos[1][round] = System.nanoTime() - began;
            nanos[2][round] = System.nanoTime() - splitAt;
            splits++;
        }
        return new Times(medianMillis(nanos[0]), medianMillis(nanos[1]), medianMillis(nanos[2]));
    }

    private static double medianMillis(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }
}

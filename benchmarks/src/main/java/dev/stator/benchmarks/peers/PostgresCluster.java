package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchItems;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A primary and two standbys of PostgreSQL. A commit returns when the primary and either standby
 * have synced it. Each caller has a thread, a connection to the primary, and prepared statements.
 *
 * <p>A read at the primary counts as consistent. That favours PostgreSQL, which has no lease and no
 * failover of its own.
 */
final class PostgresCluster implements OpenLoadTarget {
    private static final int BATCH_ITEMS = 25;

    /** The pages keep room for another version of a row, so that an update needs no index entry. */
    private static final String TABLE =
            "CREATE TABLE IF NOT EXISTS items (pk text PRIMARY KEY, v text NOT NULL) WITH (fillfactor = 85)";

    private final Programs.Program program;
    private final MemberProcesses members;
    private final PeersPlan.Size size;
    private final ItemValues values;
    private final List<Session> sessions = new ArrayList<>();
    private final BlockingCallers threads;
    private final Callers callers;

    private record Session(
            Connection connection,
            PreparedStatement get,
            PreparedStatement put,
            PreparedStatement batch,
            PreparedStatement update) {
        static Session of(Connection connection) throws SQLException {
            return new Session(
                    connection,
                    connection.prepareStatement("SELECT v FROM items WHERE pk = ?"),
                    connection.prepareStatement(upsert(1)),
                    connection.prepareStatement(upsert(BATCH_ITEMS)),
                    connection.prepareStatement(
                            "UPDATE items SET v = overlay(v PLACING ? FROM length(pk) + 1) WHERE pk = ?"));
        }
    }

    PostgresCluster(Programs.Program program, MemberProcesses members, PeersPlan.Size size) {
        this.program = program;
        this.members = members;
        this.size = size;
        this.values = new ItemValues(size);
        this.threads = new BlockingCallers(size.connections(), this::errorOf);
        this.callers = new Callers(threads, size.connections());
    }

    private static String upsert(int rows) {
        return "INSERT INTO items VALUES "
                + String.join(", ", Collections.nCopies(rows, "(?, ?)"))
                + " ON CONFLICT (pk) DO UPDATE SET v = excluded.v";
    }

    private List<String> settings() {
        return List.of(
                "--synchronous_standby_names=ANY 1 (*)",
                "--shared_buffers=" + size.memoryMebibytes() / 2 + "MB",
                "--max_wal_size=4GB",
                "--checkpoint_timeout=15min",
                "--wal_compression=lz4",
                "--max_connections=" + (size.connections() + 20));
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        PostgresPrograms postgres = new PostgresPrograms(program.path(), members);
        if (!postgres.exists(0)) {
            postgres.createPrimary();
        }
        postgres.start(0, settings());
        members.await("PostgreSQL", () -> standbys(postgres) >= 0);
        for (int member = 1; member < MemberProcesses.COUNT; member++) {
            if (!postgres.exists(member)) {
                postgres.createStandby(member);
            }
            postgres.start(member, settings());
        }
        members.await(
                "the standbys of PostgreSQL",
                () -> standbys(postgres) == MemberProcesses.COUNT - 1);
        try (Connection connection = connect(postgres);
                Statement sql = connection.createStatement()) {
            sql.execute(TABLE);
            while (sessions.size() < size.connections()) {
                sessions.add(Session.of(connect(postgres)));
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    private static Connection connect(PostgresPrograms postgres) throws IOException {
        return postgres.connect((int) Duration.ofMillis(TIMEOUT_MILLIS).toSeconds());
    }

    /** Returns how many standbys count for a commit. */
    private static int standbys(PostgresPrograms postgres) throws IOException {
        try (Connection connection = connect(postgres);
                Statement sql = connection.createStatement();
                ResultSet count =
                        sql.executeQuery(
                                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'")) {
            return count.next() ? count.getInt(1) : 0;
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    public String description() {
        return program.version()
                + "; "
                + String.join(" ", settings())
                + "; reads at the primary; batches of "
                + BATCH_ITEMS;
    }

    @Override
    public void load(long from, long to) throws InterruptedException, BenchException {
        callers.load(from, to, BATCH_ITEMS, Duration.ofMillis(2L * TIMEOUT_MILLIS));
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos) throws InterruptedException {
        return callers.run(workload, keys, nanos);
    }

    @Override
    public RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, long nanos)
            throws InterruptedException, BenchException {
        return threads.offer(workload, keys, rate, nanos);
    }

    private @Nullable String errorOf(int caller, Callers.Request request) {
        Session session = sessions.get(caller);
        RandomGenerator random = ThreadLocalRandom.current();
        try {
            return switch (request.operation()) {
                case GET_STRONG, GET_EVENTUAL -> {
                    session.get.setString(1, BenchItems.key(request.key()));
                    try (ResultSet row = session.get.executeQuery()) {
                        yield values.errorOf(request.key(), row.next() ? row.getBytes(1) : null);
                    }
                }
                case PUT -> {
                    bind(session.put, 0, request.key(), random);
                    yield errorOfWrite(session.put, 1);
                }
                case UPDATE -> {
                    session.update.setString(1, new String(values.firstField(random), US_ASCII));
                    session.update.setString(2, BenchItems.key(request.key()));
                    yield errorOfWrite(session.update, 1);
                }
                case BATCH_WRITE -> errorOfBatch(session, request);
                case QUERY, TRANSACT, PUT_INDEXED ->
                        throw new IllegalArgumentException("only Stator is asked for " + request);
            };
        } catch (SQLException e) {
            return "SQLSTATE " + e.getSQLState();
        }
    }

    private @Nullable String errorOfBatch(Session session, Callers.Request request)
            throws SQLException {
        if (request.items() == BATCH_ITEMS) {
            return errorOfBatch(session.batch, request);
        }
        try (PreparedStatement shorter =
                session.connection.prepareStatement(upsert(request.items()))) {
            return errorOfBatch(shorter, request);
        }
    }

    private @Nullable String errorOfBatch(PreparedStatement upsert, Callers.Request request)
            throws SQLException {
        for (int row = 0; row < request.items(); row++) {
            long index = request.key() + row;
            bind(upsert, row, index, BenchItems.loadedValues(index));
        }
        return errorOfWrite(upsert, request.items());
    }

    private void bind(PreparedStatement upsert, int row, long index, RandomGenerator random)
            throws SQLException {
        upsert.setString(2 * row + 1, BenchItems.key(index));
        upsert.setString(2 * row + 2, new String(values.item(index, random), US_ASCII));
    }

    private static @Nullable String errorOfWrite(PreparedStatement write, int rows)
            throws SQLException {
        return write.executeUpdate() == rows ? null : "ItemMissing";
    }

    @Override
    public void close() {
        threads.close();
        for (Session session : sessions) {
            try {
                session.connection.close();
            } catch (SQLException lost) {
                // Its server is stopped next.
            }
        }
        members.stop(Duration.ofSeconds(30)); // A killed server leaves its shared memory behind.
    }
}

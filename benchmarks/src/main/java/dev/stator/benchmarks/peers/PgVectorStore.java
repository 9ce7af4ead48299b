package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** pgvector without a vector index: inline vectors in shared buffers, and prepared statements. */
final class PgVectorStore implements VectorStore {
    private static final int BATCH_ROWS = 500;
    private static final int TIMEOUT_SECONDS = 300;

    /** A longer vector does not fit into a page. */
    private static final int INLINE_DIMENSIONS_MAX = 2_000;

    private final MemberProcesses members;
    private final Vectors data;

    private final List<Connection> connections = new ArrayList<>();
    private final List<PreparedStatement> searches = new ArrayList<>();

    PgVectorStore(MemberProcesses members, Vectors data) {
        this.members = members;
        this.data = data;
    }

    @Override
    public String load(Programs programs) throws IOException, InterruptedException, BenchException {
        Programs.Program program = programs.pgvector();
        PostgresPrograms postgres = new PostgresPrograms(program.path(), members);
        postgres.createPrimary();
        // A scan of more than a quarter of the buffers would not keep its pages in them.
        long mebibytes =
                128 + ((8L * data.stored().length * data.dimensions() * Float.BYTES) >> 20);
        postgres.start(0, List.of("--shared_buffers=" + mebibytes + "MB"));
        while (connections.size() < CLIENTS) {
            members.await("PostgreSQL", () -> connections.add(postgres.connect(TIMEOUT_SECONDS)));
        }
        // The subquery converts the vector once, where a generic plan would for every row.
        String search =
                "SELECT id, v <=> (SELECT ?::vector) FROM vectors %s ORDER BY 2 LIMIT %d"
                        .formatted(data.tenants() > 1 ? "WHERE tenant = ?" : "", Vectors.TOP_K);
        try {
            fill(connections.getFirst());
            for (Connection connection : connections) {
                searches.add(connection.prepareStatement(search));
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        return program.version();
    }

    private void fill(Connection connection) throws SQLException {
        String storage = data.dimensions() <= INLINE_DIMENSIONS_MAX ? "PLAIN" : "EXTERNAL";
        try (Statement sql = connection.createStatement();
                PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO vectors VALUES (?, ?, ?)")) {
            sql.execute("CREATE EXTENSION vector");
            sql.execute(
                    "CREATE TABLE vectors (id int, tenant int, v vector STORAGE " + storage + ")");
            for (int id = 0; id < data.stored().length; id++) {
                insert.setInt(1, id);
                insert.setInt(2, id / data.perTenant());
                insert.setObject(3, data.stored()[id]);
                insert.addBatch();
                if (id % BATCH_ROWS == 0) {
                    insert.executeBatch();
                }
            }
            insert.executeBatch();
            sql.execute("CREATE INDEX ON vectors (tenant)");
            sql.execute("VACUUM (FREEZE, ANALYZE) vectors");
            sql.execute("CHECKPOINT");
        }
    }

    /**
     * Allows parallel workers only for the processors that the clients leave idle, since more would
     * not help.
     */
    @Override
    public void tuneFor(int clients) throws IOException {
        int workers = Math.max(0, Runtime.getRuntime().availableProcessors() / clients - 1);
        for (Connection connection : connections) {
            try (Statement sql = connection.createStatement()) {
                sql.execute("SET max_parallel_workers_per_gather = " + workers + "; DISCARD PLANS");
            } catch (SQLException e) {
                throw new IOException(e);
            }
        }
    }

    @Override
    public List<Vectors.Hit> search(int client, int query) throws IOException {
        PreparedStatement search = searches.get(client);
        List<Vectors.Hit> hits = new ArrayList<>();
        try {
            search.setObject(1, data.queries()[query]);
            if (data.tenants() > 1) {
                search.setInt(2, data.tenantOfQuery(query));
            }
            try (ResultSet rows = search.executeQuery()) {
                while (rows.next()) {
                    hits.add(new Vectors.Hit(rows.getInt(1), rows.getDouble(2)));
                }
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        return hits;
    }

    @Override
    public void close() throws IOException {
        try {
            for (Connection connection : connections) {
                connection.close();
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        members.stop(Duration.ofSeconds(10)); // A killed server leaves its shared memory behind.
    }
}

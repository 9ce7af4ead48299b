package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Runs the programs of PostgreSQL for one cluster, as a plain user: it refuses root. */
final class PostgresPrograms {
    private static final String USER = "postgres";
    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

    private final Path postgres;
    private final MemberProcesses members;
    private final boolean isRoot = "root".equals(System.getProperty("user.name"));
    private final Path passwordFile;
    private final String password;

    PostgresPrograms(Path postgres, MemberProcesses members)
            throws IOException, InterruptedException, BenchException {
        this.postgres = postgres.toRealPath(); // The other programs are beside it.
        this.members = members;
        Path home = members.directory();
        Programs.output(List.of("chmod", "700", home.toString()));
        passwordFile = home.resolve("password");
        if (!Files.exists(passwordFile)) {
            Files.writeString(passwordFile, UUID.randomUUID().toString());
        }
        password = Files.readString(passwordFile);
        if (isRoot) {
            Programs.output(List.of("chmod", "o+x", home.resolve("..").toString()));
            Programs.output(List.of("chown", "-R", "65534", home.toString()));
            for (Path above = home.toRealPath().getParent();
                    above != null;
                    above = above.getParent()) {
                if (!Files.getPosixFilePermissions(above)
                        .contains(PosixFilePermission.OTHERS_EXECUTE)) {
                    throw new BenchException(
                            "under root, PostgreSQL runs as nobody, who cannot enter "
                                    + above
                                    + ": choose another --dir");
                }
            }
        }
    }

    private List<String> command(String program, int member, List<String> arguments) {
        List<String> command = new ArrayList<>(isRoot ? AS_NOBODY : List.of());
        command.add(postgres.resolveSibling(program).toString());
        command.add("-D" + members.dataDirectory(member));
        command.addAll(arguments);
        return command;
    }

    boolean exists(int member) {
        return Files.exists(members.dataDirectory(member));
    }

    /** Creates the first member's data directory. Texts are ordered by their bytes. */
    void createPrimary() throws IOException, InterruptedException, BenchException {
        Programs.output(
                command(
                        "initdb",
                        0,
                        List.of(
                                "--no-sync",
                                "--locale=C",
                                "--username=" + USER,
                                "--auth=scram-sha-256",
                                "--pwfile=" + passwordFile)));
    }

    /** Copies the running primary. A slot keeps the log that the standby has not received. */
    void createStandby(int member) throws IOException, InterruptedException, BenchException {
        String name = MemberProcesses.name(member);
        String primary =
                "host=%s port=%d user=%s password=%s application_name=%s"
                        .formatted(
                                MemberProcesses.HOST, members.clientPort(0), USER, password, name);
        Programs.output(
                command(
                        "pg_basebackup",
                        member,
                        List.of(
                                "--dbname=" + primary,
                                "--write-recovery-conf",
                                "--checkpoint=fast",
                                "--create-slot",
                                "--slot=" + name)));
    }

    /** Starts the next member. */
    void start(int member, List<String> settings) throws IOException {
        List<String> arguments = new ArrayList<>(settings);
        arguments.addAll(
                List.of(
                        "--port=" + members.clientPort(member),
                        "--listen_addresses=" + MemberProcesses.HOST,
                        "--unix_socket_directories=",
                        "--jit=off"));
        members.start(command("postgres", member, arguments), Map.of());
    }

    /** Connects to the primary. */
    Connection connect(int timeoutSeconds) throws IOException {
        String url =
                "jdbc:postgresql://"
                        + members.clientAddress(0)
                        + "/?socketTimeout="
                        + timeoutSeconds;
        try {
            return DriverManager.getConnection(url, USER, password);
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }
}

package dev.stator.server.cli;

import dev.stator.server.config.CertificateDirectory;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Parsers;
import dev.stator.server.config.TlsFiles;
import dev.stator.server.security.tls.CertificateAuthority;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * {@code stator certificates}: creates the certificates with which the nodes of a cluster
 * authenticate each other.
 */
final class CertificatesCommand implements Callable<Integer> {
    private static final int DAYS_DEFAULT = 730;
    private static final int DAYS_MAX = 36_500;

    private final Console console;

    private final OptionSpec directory =
            OptionSpec.builder("--dir")
                    .type(Path.class)
                    .defaultValue("certificates")
                    .paramLabel("DIR")
                    .description("The directory of the authority and the certificates.")
                    .build();
    private final OptionSpec days =
            OptionSpec.builder("--days")
                    .type(Integer.class)
                    .defaultValue(Integer.toString(DAYS_DEFAULT))
                    .paramLabel("N")
                    .description(
                            "How many days the certificates of the nodes are valid, up to 36500. A new authority is valid for 3650.")
                    .build();
    private final OptionSpec renew =
            SharedOptions.flag(
                    "--renew", "Replace existing certificates and keys. The authority is kept.");
    private final PositionalParamSpec names =
            PositionalParamSpec.builder()
                    .index("0..*")
                    .arity("1..*")
                    .required(true)
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .paramLabel("NAME")
                    .description("The names of the nodes, as in the cluster's configuration.")
                    .build();

    CertificatesCommand(Console console) {
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("certificates")
                        .addOption(directory)
                        .addOption(days)
                        .addOption(renew)
                        .addPositional(names);
        spec.usageMessage()
                .description(
                        "Each node gets a private key and a certificate, signed by the certificate authority in the directory. If the directory has no authority, one is created. Existing files are replaced only with --renew.")
                .footer(
                        "Each node needs authority.crt, NAME.crt and NAME.key. The file authority.key signs the certificates of further nodes: keep it in a safe place, and not on the nodes.",
                        "Examples:",
                        "  stator certificates alpha beta gamma",
                        "  stator certificates --renew alpha");
        return spec;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        CertificateDirectory into = new CertificateDirectory(directory.getValue());
        List<String> nodes = names.getValue();
        int validDays = days.getValue();
        boolean replace = renew.getValue();
        if (validDays < 1 || validDays > DAYS_MAX) {
            throw new ConfigException("--days: " + validDays + " is not between 1 and " + DAYS_MAX);
        }
        nodes.forEach(node -> check(node, into, replace));
        try {
            CertificateAuthority authority = authority(into);
            for (String node : nodes) {
                X509Certificate created = authority.issue(node, validDays, replace);
                print(into.of(node, Optional.empty()), created);
            }
        } catch (AccessDeniedException denied) {
            throw new StartException(new StartFailure.NoPermission(Path.of(denied.getFile())));
        } catch (IOException | GeneralSecurityException failed) {
            throw new StartException(
                    new StartFailure.Other("no certificate was created: " + failed.getMessage()));
        }
        return ExitCode.OK.number();
    }

    /**
     * Refuses an invalid name or an existing file. It runs for all nodes before anything is
     * written.
     */
    private static void check(String node, CertificateDirectory into, boolean replace) {
        Parsers.name(node);
        if (node.equals(CertificateDirectory.AUTHORITY)) {
            throw new ConfigException("'" + node + "' is the name of the authority's own files");
        }
        for (Path file : into.of(node, Optional.empty()).paths()) {
            if (!replace && Files.exists(file)) {
                throw new ConfigException(file + ": is there already; --renew replaces it");
            }
        }
    }

    private CertificateAuthority authority(CertificateDirectory into)
            throws IOException, GeneralSecurityException, InterruptedException {
        Optional<CertificateAuthority> existing = CertificateAuthority.in(into);
        if (existing.isPresent()) {
            return existing.get();
        }
        CertificateAuthority created = CertificateAuthority.create(into);
        print(
                new TlsFiles(into.authority(), into.authorityKey(), Optional.empty()),
                created.certificate());
        return created;
    }

    private void print(TlsFiles files, X509Certificate created) {
        LocalDate end = LocalDate.ofInstant(created.getNotAfter().toInstant(), ZoneOffset.UTC);
        console.out()
                .println(
                        files.certificate()
                                + " and "
                                + files.key().getFileName()
                                + ", until "
                                + end);
    }
}

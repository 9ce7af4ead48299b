package dev.stator.server.security.tls;

import dev.stator.server.config.CertificateDirectory;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The certificate authority of a cluster: a key in a directory, and the certificates that it signs.
 * A node's certificate names the node and nothing else, as a DNS name.
 */
public final class CertificateAuthority {
    private static final String ALIAS = CertificateDirectory.AUTHORITY;
    private static final int DAYS = 3650;
    private static final int LINE_LENGTH = 64;

    /** Certificates are backdated, because the clocks of other machines may be behind. */
    private static final String START_DATE = "-1H";

    private static final List<String> ALGORITHM =
            List.of("-keyalg", "EC", "-groupname", "secp256r1");

    private final CertificateDirectory directory;
    private final KeyedCertificate signer;

    private CertificateAuthority(CertificateDirectory directory, KeyedCertificate signer) {
        this.directory = directory;
        this.signer = signer;
    }

    /**
     * Returns the directory's authority, if it has one.
     *
     * @throws ConfigException if its files cannot be used
     */
    public static Optional<CertificateAuthority> in(CertificateDirectory directory) {
        if (!Files.exists(directory.authority()) && !Files.exists(directory.authorityKey())) {
            return Optional.empty();
        }
        TlsFiles files =
                new TlsFiles(directory.authority(), directory.authorityKey(), Optional.empty());
        return Optional.of(new CertificateAuthority(directory, KeyedCertificate.read(files)));
    }

    /** Creates an authority in a directory that has none. */
    public static CertificateAuthority create(CertificateDirectory directory)
            throws IOException, GeneralSecurityException, InterruptedException {
        Files.createDirectories(directory.path());
        try (Keytool keytool = new Keytool(directory.path())) {
            KeyedCertificate created =
                    keytool.createKey(
                            ALIAS,
                            arguments(
                                    DAYS,
                                    "-dname",
                                    "CN=Stator authority " + randomSuffix(),
                                    "-ext",
                                    "bc:critical=ca:true,pathlen:0",
                                    "-ext",
                                    "ku:critical=keyCertSign,cRLSign"));
            write(directory.authorityKey(), "PRIVATE KEY", created.key().getEncoded());
            write(directory.authority(), "CERTIFICATE", created.certificate().getEncoded());
            return new CertificateAuthority(directory, created);
        }
    }

    /**
     * Creates a key and its certificate for a node.
     *
     * @param mayReplace whether existing files may be replaced
     */
    public X509Certificate issue(String node, int days, boolean mayReplace)
            throws IOException, GeneralSecurityException, InterruptedException {
        try (Keytool keytool = new Keytool(directory.path())) {
            keytool.add(ALIAS, signer);
            KeyedCertificate created =
                    keytool.createKey(
                            node,
                            arguments(
                                    days,
                                    "-signer",
                                    ALIAS,
                                    "-dname",
                                    "CN=" + node,
                                    "-ext",
                                    "san=dns:" + node,
                                    "-ext",
                                    "ku:critical=digitalSignature",
                                    "-ext",
                                    "eku=serverAuth,clientAuth"));
            TlsFiles files = directory.of(node, Optional.empty());
            CopyOption[] options =
                    mayReplace
                            ? new CopyOption[] {StandardCopyOption.REPLACE_EXISTING}
                            : new CopyOption[0];
            write(files.key(), "PRIVATE KEY", created.key().getEncoded(), options);
            write(files.certificate(), "CERTIFICATE", created.certificate().getEncoded(), options);
            return created.certificate();
        }
    }

    public X509Certificate certificate() {
        return signer.certificate();
    }

    /**
     * Returns a suffix for the authority's name, which distinguishes two authorities while a node
     * trusts both.
     */
    private static String randomSuffix() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    private static List<String> arguments(int days, String... others) {
        List<String> all = new ArrayList<>(ALGORITHM);
        all.addAll(List.of("-startdate", START_DATE, "-validity", Integer.toString(days)));
        all.addAll(List.of(others));
        return all;
    }

    /** Writes a PEM file by renaming, so that a node never reads a partial file. */
    private static void write(Path file, String kind, byte[] content, CopyOption... options)
            throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        String text =
                "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                        .formatted(
                                kind,
                                Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'})
                                        .encodeToString(content),
                                kind);
        try (var out =
                Files.newByteChannel(
                        temporary,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        permissions(kind))) {
            out.write(StandardCharsets.US_ASCII.encode(text));
        }
        Files.move(temporary, file, options);
    }

    /**
     * Returns the permissions with which a file is created. Without POSIX, those of the directory
     * apply.
     */
    private static FileAttribute<?>[] permissions(String kind) {
        if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            return new FileAttribute<?>[0];
        }
        String rights = kind.equals("CERTIFICATE") ? "rw-r--r--" : "rw-------";
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights))
        };
    }
}

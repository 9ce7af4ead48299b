package dev.stator.server.security.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Creates certificates with keytool, which every Java runtime has, because the JDK has no public
 * API for that. The temporary key store has a random password, and is in a directory that only its
 * owner may read. Closing deletes it.
 */
final class Keytool implements AutoCloseable {
    private static final String PASSWORD_VARIABLE = "KEYTOOL_PASSWORD";
    private static final int PASSWORD_BYTES = 16;
    private static final String STORE_TYPE = "PKCS12";

    private final Path directory;
    private final Path file;
    private final String password;

    /**
     * Begins with an empty store.
     *
     * @param parent a directory in which keys may be stored temporarily
     */
    Keytool(Path parent) throws IOException {
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        this.password = HexFormat.of().formatHex(random);
        this.directory = Files.createTempDirectory(parent, ".keytool");
        this.file = directory.resolve("keys.p12");
    }

    /** Creates a key and its certificate with the given arguments (JDK, "The keytool Command"). */
    KeyedCertificate createKey(String alias, List<String> arguments)
            throws IOException, GeneralSecurityException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(List.of("-genkeypair", "-alias", alias));
        command.addAll(List.of("-keystore", file.toString(), "-storetype", STORE_TYPE));
        command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD_VARIABLE, password);
        Process process = builder.start();
        process.getOutputStream().close();
        String output =
                new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
        if (process.waitFor() != 0) {
            throw new IOException("keytool failed: " + output.strip());
        }
        return read(alias);
    }

    private KeyedCertificate read(String alias) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(STORE_TYPE);
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, password.toCharArray());
        }
        return new KeyedCertificate(
                new X509Certificate[] {(X509Certificate) store.getCertificate(alias)},
                (PrivateKey) store.getKey(alias, password.toCharArray()));
    }

    /** Adds the key with which further certificates are signed. */
    void add(String alias, KeyedCertificate signer) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(STORE_TYPE);
        store.load(null, null);
        store.setKeyEntry(
                alias,
                signer.key(),
                password.toCharArray(),
                new Certificate[] {signer.certificate()});
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
        Files.delete(directory);
    }
}

package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A profile of the AWS tools, in their shared files {@code config} and {@code credentials} (AWS
 * SDKs and Tools Reference Guide). Its key is in these files or comes from its credential_process.
 * No other service is asked for one.
 */
public final class AwsProfile implements KeySource {
    public static final String DEFAULT = "default";

    private static final int FILE_BYTES_MAX = 4 << 20;

    /** The files do not state when a key expires, so they are reread periodically. */
    private static final int REREAD_SECONDS = 1;

    /**
     * With these settings the AWS tools get the key from a service, whatever else the profile has.
     */
    private static final List<String> UNSUPPORTED_SETTINGS =
            List.of("role_arn", "sso_session", "sso_start_url");

    private final String name;
    private final Path config;
    private final Path credentials;

    public AwsProfile(String name, Map<String, String> environment) {
        this.name = name;
        config = file(environment, "AWS_CONFIG_FILE", "config");
        credentials = file(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials");
    }

    private static Path file(Map<String, String> environment, String variable, String name) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        String given = environment.getOrDefault(variable, "");
        if (given.isEmpty()) {
            return Path.of(home, ".aws", name);
        }
        return given.startsWith("~/") ? Path.of(home, given.substring(2)) : Path.of(given);
    }

    /** Returns the region that the profile names. */
    public Optional<String> region() throws IOException {
        return Optional.ofNullable(settings().get("region"));
    }

    @Override
    public CachedKey read() throws IOException, InterruptedException {
        Map<String, String> settings = settings();
        for (String setting : UNSUPPORTED_SETTINGS) {
            if (settings.containsKey(setting)) {
                throw new IOException(
                        ("profile %s has %s, which only the AWS tools can use: name another profile that has"
                                        + " 'credential_process = aws configure export-credentials --profile %s'")
                                .formatted(name, setting, name));
            }
        }
        String id = settings.get("aws_access_key_id");
        String secret = settings.get("aws_secret_access_key");
        if (id != null && secret != null) {
            return new CachedKey(
                    new AccessKey(id, secret, settings.getOrDefault("aws_session_token", "")),
                    Instant.now().plusSeconds(REREAD_SECONDS));
        }
        String command = settings.get("credential_process");
        if (command == null) {
            throw new IOException(
                    "profile %s has no access key and no credential_process in %s or %s"
                            .formatted(name, credentials, config));
        }
        return new CredentialProcess(name, command).read();
    }

    /** The file of credentials has precedence. */
    private Map<String, String> settings() throws IOException {
        Map<String, String> settings = new HashMap<>();
        read(
                config,
                name.equals(DEFAULT)
                        ? Set.of(DEFAULT, "profile " + DEFAULT)
                        : Set.of("profile " + name),
                settings);
        read(credentials, Set.of(name), settings);
        return settings;
    }

    private static void read(Path file, Set<String> sections, Map<String, String> settings)
            throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        boolean isInSection = false;
        int indentOfBlock = Integer.MAX_VALUE;
        for (String line : text(file).lines().toList()) {
            String text = line.strip();
            int indent = line.length() - line.stripLeading().length();
            int equals = text.indexOf('=');
            if (text.startsWith("[") && text.contains("]")) {
                isInSection =
                        sections.contains(
                                text.substring(1, text.indexOf(']'))
                                        .strip()
                                        .replaceAll("\\s+", " "));
                indentOfBlock = Integer.MAX_VALUE;
            } else if (isInSection
                    && equals > 0
                    && indent <= indentOfBlock
                    && "#;".indexOf(text.charAt(0)) < 0) {
                // A setting without a value opens a block of indented ones, which are not the
                // profile's own.
                String value = text.substring(equals + 1).strip();
                indentOfBlock = value.isEmpty() ? indent : Integer.MAX_VALUE;
                if (!value.isEmpty()) {
                    settings.put(text.substring(0, equals).strip().toLowerCase(Locale.ROOT), value);
                }
            }
        }
    }

    private static String text(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getClass().getSimpleName(), e);
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw new IOException(file + " is larger than " + (FILE_BYTES_MAX >> 20) + " MiB");
        }
        return new String(bytes, UTF_8).replace("\uFEFF", "");
    }
}

package dev.stator.tools.credentials;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** The files {@code credentials} and {@code config} of the AWS tools. The first has precedence. */
public final class ProfileFiles {
    /** The settings that decide who signs. */
    private static final Set<String> IDENTITIES =
            Set.of("aws_access_key_id", "role_arn", "credential_process");

    private final List<ProfileFile> files = new ArrayList<>();

    /** The profiles that have two values for one setting, by their encoded names. */
    private final Map<String, String> conflicts = new HashMap<>();

    /** Reads the files that exist. */
    public ProfileFiles(AwsEnvironment environment) throws IOException {
        if (Files.exists(environment.credentialsFile())) {
            files.add(parse(environment.credentialsFile(), ProfileFile.Type.CREDENTIALS));
        }
        if (Files.exists(environment.configFile())) {
            files.add(parse(environment.configFile(), ProfileFile.Type.CONFIGURATION));
        }
    }

    /** Returns a setting of a profile, unless it is empty. */
    public Optional<String> setting(String profile, String name) {
        return find(ProfileFile.PROFILES_SECTION_TITLE, profile, name);
    }

    /** Returns a setting, such as {@code sts.endpoint_url}, of a section of services. */
    Optional<String> serviceSetting(String section, String name) {
        return find("services", section, name);
    }

    /** Returns a setting that has two values under one title, and the file that has them. */
    Optional<String> conflictIn(String profile) {
        return Optional.ofNullable(conflicts.get(encode(profile)));
    }

    boolean hasProfile(String profile) {
        return files.stream().anyMatch(it -> it.profile(encode(profile)).isPresent());
    }

    boolean hasServices(String section) {
        return files.stream()
                .anyMatch(it -> it.getSection("services", encode(section)).isPresent());
    }

    private Optional<String> find(String kind, String section, String name) {
        for (ProfileFile file : files) {
            Optional<Profile> found = file.getSection(kind, encode(section));
            String value = found.isEmpty() ? "" : found.get().property(name).orElse("");
            // The value of a setting that has nested ones consists of their lines.
            if (!value.isEmpty() && !value.startsWith("\n")) {
                return Optional.of(URLDecoder.decode(value, UTF_8));
            }
        }
        return Optional.empty();
    }

    private ProfileFile parse(Path file, ProfileFile.Type type) throws IOException {
        return ProfileFile.builder().type(type).content(normalize(file, type)).build();
    }

    /**
     * Rewrites what the AWS CLI accepts and the SDK does not: indented settings, names in capitals,
     * colons for "=", profile names with spaces or quotes, and values that contain " #" or " ;".
     * Other lines are dropped, since the SDK would refuse all profiles for one of them.
     */
    private String normalize(Path file, ProfileFile.Type type) throws IOException {
        StringBuilder strict = new StringBuilder();
        String section = "";
        Map<String, String> settings = new HashMap<>();
        int indentOfParent = Integer.MAX_VALUE;
        for (String line : AwsEnvironment.text(file).lines().toList()) {
            String text = line.strip();
            int equals = text.replace(':', '=').indexOf('=');
            if (text.startsWith("[")) {
                // A title that lacks its bracket still ends the section above it.
                int end = text.contains("]") ? text.indexOf(']') : text.length();
                String title = text.substring(1, end).strip().replaceAll("\\s+", " ");
                section = normalizeTitle(title, type);
                settings.clear();
                strict.append('[').append(section).append("]\n");
                indentOfParent = Integer.MAX_VALUE;
            } else if (!strict.isEmpty() && equals > 0 && "#;".indexOf(text.charAt(0)) < 0) {
                int indent = line.length() - line.stripLeading().length();
                String name = text.substring(0, equals).strip().toLowerCase(Locale.ROOT);
                String value = text.substring(equals + 1).strip();
                if (indent > indentOfParent) {
                    strict.append(' ');
                } else {
                    indentOfParent = value.isEmpty() ? indent : Integer.MAX_VALUE;
                    if (IDENTITIES.contains(name)
                            && !settings.computeIfAbsent(name, _ -> value).equals(value)) {
                        conflicts.put(section.replaceFirst("^profile ", ""), name + " in " + file);
                    }
                }
                strict.append(encode(name)).append('=').append(encode(value)).append('\n');
            }
        }
        return strict.toString();
    }

    private static String normalizeTitle(String title, ProfileFile.Type type) {
        if (type == ProfileFile.Type.CREDENTIALS) {
            return encode(title);
        }
        // The first word is the kind of section. The SDK would not merge the two forms of default.
        String plain = title.replaceFirst(" ([\"'])(.*)\\1$", " $2");
        return plain.equals("profile default") ? "default" : encode(plain).replaceFirst("\\+", " ");
    }

    /** Encodes a text in the characters that the SDK allows everywhere. */
    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("*", "%2A");
    }
}

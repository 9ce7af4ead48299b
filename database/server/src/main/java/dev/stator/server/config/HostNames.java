package dev.stator.server.config;

import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The setting {@code allowedHosts}: the names, beside local ones, under which the server answers. A
 * request's host name is never looked up in the DNS, because the name's owner controls the answer.
 *
 * @param listed names in lower case; {@code *.name} stands for all subdomains, {@code *} for all
 */
public record HostNames(List<String> listed) {
    public static final HostNames NONE = new HostNames(List.of());
    public static final String REFUSAL =
            "This server answers only under a local host name, or one that its setting 'allowedHosts' (--allowed-hosts) lists";

    private static final int NAMES_MAX = 100;
    private static final int NAME_LENGTH_MAX = 253;

    /**
     * Names that no site on the Internet can have. Containers reach their host through the last
     * pattern.
     */
    private static final HostNames RESERVED =
            new HostNames(List.of("*.localhost", "localhost.localdomain", "*.internal"));

    /** Reads the machine's name when it is first needed, which few servers do. */
    private static final class Machine {
        static final String NAME = name().toLowerCase(Locale.ROOT);

        private static String name() {
            try {
                return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
            } catch (IOException isNotLinux) {
                try {
                    return InetAddress.getLocalHost().getHostName();
                } catch (UnknownHostException hasNoAddress) {
                    return "localhost";
                }
            }
        }
    }

    static HostNames parse(List<String> words) {
        if (words.size() > NAMES_MAX) {
            throw new ConfigException("at most " + NAMES_MAX + " host names are allowed");
        }
        return new HostNames(
                words.stream()
                        .map(String::strip)
                        .filter(word -> !word.isEmpty())
                        .map(HostNames::entry)
                        .toList());
    }

    private static String entry(String word) {
        if (word.length() > NAME_LENGTH_MAX || !word.matches("\\*|(\\*\\.)?\\w[\\w.-]*")) {
            throw new ConfigException(
                    ConfigException.quotedUrl(word)
                            + " is not a host name such as dev.example.com or '*.example.com', without scheme and port");
        }
        return nameIn(word);
    }

    /**
     * Returns whether a Host header names this machine, or is listed.
     *
     * @param listener the name that the server listens on
     */
    boolean accepts(String header, String listener) {
        String name = nameIn(header);
        return name.indexOf('.') < 0
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || name.equals(nameIn(listener))
                || lists(name)
                || RESERVED.lists(name)
                || isOfThisMachine(name);
    }

    private boolean lists(String name) {
        return listed.stream()
                .anyMatch(entry ->
                        entry.startsWith("*")
                                ? name.endsWith(entry.substring(1))
                                : name.equals(entry));
    }

    private static boolean isOfThisMachine(String name) {
        InetAddress inHostsFile =
                HostsFileEntriesResolver.DEFAULT.address(name, ResolvedAddressTypes.IPV4_PREFERRED);
        return (inHostsFile != null && inHostsFile.isLoopbackAddress())
                || name.equals(Machine.NAME)
                || name.equals(Machine.NAME + ".local");
    }

    /** Returns a Host header's name in lower case, without the port and a trailing dot. */
    private static String nameIn(String header) {
        int end = header.length();
        int colon = header.lastIndexOf(':');
        if (colon >= 0 && header.chars().skip(colon + 1L).allMatch(Character::isDigit)) {
            end = colon;
        }
        if (end > 0 && header.charAt(end - 1) == '.') {
            end--;
        }
        return header.substring(0, end).toLowerCase(Locale.ROOT);
    }
}

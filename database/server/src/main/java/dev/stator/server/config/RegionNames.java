package dev.stator.server.config;

import java.util.List;

/** Checks the names of regions in a configuration. */
final class RegionNames {
    private static final int NAME_LENGTH_MAX = 40;
    private static final int REGIONS_MAX = 5;

    private RegionNames() {}

    static String region(String text) {
        if (text.length() > NAME_LENGTH_MAX || !text.matches("[a-z][a-z0-9]*(-[a-z0-9]+)*")) {
            throw new ConfigException("'" + text + "' is not a region such as us-east-1");
        }
        return text;
    }

    static List<String> regions(List<String> words) {
        List<String> names = words.stream().map(String::strip).map(RegionNames::region).toList();
        if (names.size() > REGIONS_MAX || names.stream().distinct().count() < names.size()) {
            throw new ConfigException(
                    "expected at most " + REGIONS_MAX + " regions, each of them once");
        }
        return names;
    }
}

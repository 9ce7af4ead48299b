package dev.stator.server.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the key {@code buckets}: the accounts that may use each bucket, by its name. */
final class BucketAccounts {
    private static final int BUCKETS_MAX = 1_000;
    private static final Pattern NAME_FORM = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

    private static final NestedKey<String> NAME =
            NestedKey.text(
                    "name",
                    BucketAccounts::name,
                    "The name of the bucket. Create the bucket or folder yourself.");
    private static final NestedKey<List<String>> ACCOUNTS =
            NestedKey.words(
                    "accounts",
                    BucketAccounts::accountsOf,
                    "The accounts that may read and write the entire bucket.");
    static final List<NestedKey<?>> KEYS = List.of(NAME, ACCOUNTS);

    private BucketAccounts() {}

    static Optional<Map<String, List<String>>> read(ConfigSection top, String key) {
        Map<String, List<String>> accounts = new HashMap<>();
        for (ConfigSection bucket : top.sections(key, BUCKETS_MAX)) {
            String name = NAME.in(bucket);
            NestedKey.refuseOthers(bucket, KEYS);
            if (accounts.put(name, ACCOUNTS.in(bucket)) != null) {
                throw bucket.refuse(NAME.key(), "'" + name + "' is the name of another bucket");
            }
        }
        if (accounts.isEmpty() && top.has(key)) {
            throw top.refuse(key, "names no bucket");
        }
        return accounts.isEmpty() ? Optional.empty() : Optional.of(Map.copyOf(accounts));
    }

    private static String name(String text) {
        if (!NAME_FORM.matcher(text).matches()) {
            throw new ConfigException(
                    "'"
                            + text
                            + "' is not a bucket's name, which has 3 to 63 of a-z, 0-9, . and -");
        }
        return text;
    }

    static List<String> accountsOf(List<String> words) {
        List<String> accounts = words.stream().map(String::strip).toList();
        for (String account : accounts) {
            if (!ACCOUNT.matcher(account).matches()) {
                throw new ConfigException("'" + account + "' is not an account of twelve digits");
            }
        }
        return accounts;
    }
}

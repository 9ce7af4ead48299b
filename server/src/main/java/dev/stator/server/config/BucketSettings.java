package dev.stator.server.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The buckets of exports and imports, as far as the flag or the file give them.
 *
 * @param accounts who may use a bucket, by its name. If there are none, the default account may use
 *     every folder of a directory
 */
public record BucketSettings(
        Optional<BucketStore> store, Map<String, List<String>> accounts, S3Access access) {
    public static final BucketSettings NONE =
            new BucketSettings(Optional.empty(), Map.of(), S3Access.NONE);

    private static final int BUCKETS_MAX = 1_000;
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

    public BucketSettings {
        accounts = Map.copyOf(accounts);
    }

    static BucketSettings read(ConfigSection top, Function<String, Path> toPath) {
        Optional<BucketStore> store =
                Folder.BUCKETS.read(top, "bucketStore", toPath, BucketStore::parse);
        Map<String, List<String>> accounts = new HashMap<>();
        for (ConfigSection bucket : top.sections("buckets", BUCKETS_MAX)) {
            String name = bucket.requiredParsed("name", BucketSettings::name);
            Optional<List<String>> allowed =
                    bucket.parsedWords("accounts", BucketSettings::accountsOf);
            bucket.refuseOtherKeys();
            if (accounts.put(
                            name,
                            allowed.orElseThrow(() -> bucket.refuse("accounts", "is missing")))
                    != null) {
                throw bucket.refuse("name", "'" + name + "' is the name of another bucket");
            }
        }
        if (accounts.isEmpty() && top.has("buckets")) {
            throw top.refuse("buckets", "names no bucket");
        }
        return new BucketSettings(store, accounts, S3Access.read(top, "bucket"));
    }

    private static String name(String text) {
        if (!NAME.matcher(text).matches()) {
            throw new ConfigException(
                    "'"
                            + text
                            + "' is not a bucket's name, which has 3 to 63 of a-z, 0-9, . and -");
        }
        return text;
    }

    private static List<String> accountsOf(List<String> words) {
        List<String> accounts = words.stream().map(String::strip).toList();
        for (String account : accounts) {
            if (!ACCOUNT.matcher(account).matches()) {
                throw new ConfigException("'" + account + "' is not an account of twelve digits");
            }
        }
        return accounts;
    }

    /** Returns the settings with another store, if one is given. */
    public BucketSettings in(Optional<BucketStore> other) {
        return new BucketSettings(other.or(() -> store), accounts, access);
    }
}

package dev.stator.simulator.workload;

import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.simulator.check.ReferencePolicy;
import dev.stator.simulator.check.ReferencePolicy.Rule;
import dev.stator.simulator.check.ReferencePolicy.User;
import dev.stator.simulator.check.ReferencePolicy.Users;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.PolicyJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** The users of a history with policies, and the resource policies that their owner draws. */
final class PolicyUsers {
    /** The owner has all permissions, and no policy denies it anything. */
    static final User OWNER = new User("owner", Optional.empty());

    private static final List<String> ALL = List.of("*");
    private static final List<String> READS =
            List.of("GetItem", "BatchGetItem", "Query", "Scan", "SearchVectors");
    private static final List<String> WRITES =
            List.of("PutItem", "UpdateItem", "BatchWriteItem", "PartiQLInsert");
    private static final List<String> STREAM_READS =
            List.of("DescribeStream", "GetShardIterator", "GetRecords");
    private static final int RULES_MAX = 4;
    private static final int LOCKED_ONE_IN = 5;

    /** Routers take a fast path for a key without policies, such as that of the first user. */
    static final List<User> USERS =
            List.of(
                    new User("app", Optional.empty()),
                    user(
                            "reader",
                            own(true, READS),
                            own(true, STREAM_READS),
                            own(false, List.of("UpdateItem"))),
                    user(
                            "tenant",
                            new Rule(
                                    true,
                                    new Users.Holder(),
                                    ALL,
                                    "*",
                                    Optional.of(keysOf("tenant")))),
                    user("guest", own(true, List.of("ListTables"))));

    private PolicyUsers() {}

    private static User user(String name, Rule... rules) {
        return new User(name, Optional.of(new ReferencePolicy(name, List.of(rules))));
    }

    private static Rule own(boolean allows, List<String> actions) {
        return new Rule(allows, new Users.Holder(), actions, "*", Optional.empty());
    }

    private static String keysOf(String user) {
        return user + "-*";
    }

    /** Returns a partition key of the user's items. */
    static String keyOf(User user, long number) {
        return user.name() + "-" + number;
    }

    static User anyUser(SplittableRandom random) {
        return USERS.get(random.nextInt(USERS.size()));
    }

    /** Returns the user as a credentials file declares it. */
    static Principal declared(User user) {
        List<Policy> policies =
                user.policy()
                        .flatMap(ReferencePolicy::json)
                        .map(json ->
                                List.of(
                                        PolicyJson.compile(
                                                user.name(), Policy.Kind.IDENTITY, json)))
                        .orElse(null);
        return new Principal(ClientCall.ACCOUNT, user.name(), Map.of(), policies, null, false);
    }

    /** Draws a policy for a table or a stream. Some deny everything to all but the owner. */
    static ReferencePolicy anyPolicy(String id, String arn, SplittableRandom random) {
        Users others = new Users.AllBut(OWNER.name());
        if (random.nextInt(LOCKED_ONE_IN) == 0) {
            return new ReferencePolicy(
                    id, List.of(new Rule(false, others, ALL, "*", Optional.empty())));
        }
        List<Rule> rules = new ArrayList<>();
        for (int left = 1 + random.nextInt(RULES_MAX); left > 0; left--) {
            Users users = random.nextInt(4) == 0 ? others : new Users.Only(anyUser(random).name());
            rules.add(
                    arn.contains("/stream/")
                            ? ofStream(users, arn, random)
                            : ofTable(users, arn, random));
        }
        return new ReferencePolicy(id, rules);
    }

    private static Rule ofStream(Users users, String arn, SplittableRandom random) {
        return new Rule(
                random.nextBoolean(), users, some(STREAM_READS, random), arn, Optional.empty());
    }

    private static Rule ofTable(Users users, String arn, SplittableRandom random) {
        List<String> actions =
                switch (random.nextInt(3)) {
                    case 0 -> some(READS, random);
                    case 1 -> some(WRITES, random);
                    default -> ALL;
                };
        String resource =
                switch (random.nextInt(6)) {
                    case 0 -> arn + "/index/*";
                    case 1, 2 -> arn;
                    default -> arn + "*";
                };
        Optional<String> keys =
                random.nextInt(4) == 0
                        ? Optional.of(keysOf(anyUser(random).name()))
                        : Optional.empty();
        return new Rule(random.nextBoolean(), users, actions, resource, keys);
    }

    /** Returns all the actions, or all but one. */
    private static List<String> some(List<String> actions, SplittableRandom random) {
        List<String> kept = new ArrayList<>(actions);
        if (random.nextBoolean()) {
            kept.remove(random.nextInt(kept.size()));
        }
        return kept;
    }
}

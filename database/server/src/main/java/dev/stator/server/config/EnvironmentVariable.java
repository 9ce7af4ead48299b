package dev.stator.server.config;

/**
 * The environment variables that configure a server. Most are read by the launchers, before the JVM
 * starts; a test compares those scripts with this list.
 */
public enum EnvironmentVariable {
    STATOR_MEMORY(
            "half of the machine; for 'stator start', 2 GiB at most",
            "The memory budget of a server: a size such as 4g (384m at least), or a share of the machine or container such as 75%. 'container' means 75% of the container's limit, if it has one. The heap gets 40% of it, up to 30 GiB. With --in-memory, the heap gets 60% of it, or a quarter of the machine if it is not set, and writes are refused when that is full."),
    STATOR_JAVA_OPTS(
            "the tuning flags",
            "Replaces the tuning flags of the JVM. An -Xmx in it sets the heap; without STATOR_MEMORY, the budget is then 2.5 times the heap, and 75% of the machine at most. -Xmx256m is the smallest heap that is tested under overload. To add flags instead, use JDK_JAVA_OPTIONS."),
    STATOR_JAVA_HOME(
            "an installed Java 25",
            "The directory of Java 25 or later. A package for Linux uses its own Java instead, if that runs on the machine."),
    STATOR_AOT(
            "on",
            "With off, the JVM starts more slowly, without its cache of classes and profiles. The portable package has no such cache. Any value but on and off gets a warning, and counts as on."),
    TRAINING_REQUESTS(
            "none",
            "With 0, 'stator node' in a source checkout skips the warm-up before its first start. The warm-up takes a minute or two, and lets a node reach its full speed sooner. It runs only on Linux, with 3 GiB free, outside a container, and without STATOR_JAVA_OPTS. Packages ignore this variable."),
    STATOR_DYNAMODB_LOCAL_HOST(
            "none; 0.0.0.0 in the container image",
            "The value of --host when Stator is started with the command line of DynamoDB Local."),
    STATOR_FAULT_SEED(
            "none",
            "The value of --fault-seed if that flag is not given. It also reaches the server that a helper for tests starts."),
    STATOR_NODE(
            "none",
            "'stator admin rollout' sets it for your commands, to the name of the node to restart."),
    STATOR_ZONE(
            "none", "'stator admin rollout' sets it for your commands, to the zone of that node.");

    private final String defaultText;
    private final String help;

    EnvironmentVariable(String defaultText, String help) {
        this.defaultText = defaultText;
        this.help = help;
    }

    public String defaultText() {
        return defaultText;
    }

    public String help() {
        return help;
    }

    /** Returns the flags of an embedded cluster, with the seed of the environment. */
    public static Settings withFaultSeed(Settings flags) {
        String seed = System.getenv().getOrDefault(STATOR_FAULT_SEED.name(), "");
        try {
            return seed.isEmpty() || flags.has(Setting.FAULT_SEED)
                    ? flags
                    : flags.with(Setting.FAULT_SEED, seed);
        } catch (ConfigException wrong) {
            throw new ConfigException(STATOR_FAULT_SEED.name() + ": " + wrong.getMessage());
        }
    }
}

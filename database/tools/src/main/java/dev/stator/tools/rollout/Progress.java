package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/**
 * How far a rollout has come. It is stored before each step that it announces, and holds no
 * command.
 *
 * <pre>
 * BETWEEN ─► RESTARTING ─► WATCHING ─► BETWEEN ─► … ─► COMPLETE
 *    any of these ─► GOING_BACK ─► COMPLETE, without changed nodes
 * </pre>
 *
 * @param changed the nodes for which the new command may have run, each with its earlier build. The
 *     last is the one that is restarted or watched
 * @param passed the changed nodes that have worked well for their whole watch
 * @param build that of the first changed node; empty until it has returned
 * @param baseline of the last changed node
 * @param reason why the rollout goes back
 */
record Progress(
        Phase phase,
        SequencedMap<String, String> changed,
        Set<String> passed,
        String build,
        Usual usual,
        NodeBaseline baseline,
        String reason) {
    static final Progress NONE =
            new Progress(
                    Phase.COMPLETE,
                    new LinkedHashMap<>(),
                    Set.of(),
                    "",
                    Usual.UNKNOWN,
                    NodeBaseline.NONE,
                    "");

    enum Phase {
        BETWEEN,
        RESTARTING,
        WATCHING,
        GOING_BACK,
        COMPLETE
    }

    /**
     * The clients' traffic before the first restart.
     *
     * @param failedShare at the node where it was highest
     */
    record Usual(double requestsPerSecond, double failedShare) {
        /** No failures exceed it. */
        static final Usual UNKNOWN = new Usual(0, 1);
    }

    Progress in(Phase next) {
        return new Progress(next, changed, passed, build, usual, baseline, reason);
    }

    Progress with(Usual measured) {
        return new Progress(phase, changed, passed, build, measured, baseline, reason);
    }

    Progress with(String node, String earlierBuild) {
        SequencedMap<String, String> more = new LinkedHashMap<>(changed);
        more.putLast(node, changed.getOrDefault(node, earlierBuild));
        return new Progress(phase, more, passed, build, usual, baseline, reason);
    }

    Progress restarting(String node, String earlierBuild, NodeBaseline measured) {
        return new Progress(
                Phase.RESTARTING,
                with(node, earlierBuild).changed,
                passed,
                build,
                usual,
                measured,
                reason);
    }

    Progress watching(String newBuild) {
        return new Progress(Phase.WATCHING, changed, passed, newBuild, usual, baseline, reason);
    }

    Progress withCurrentPassed() {
        Set<String> more = new TreeSet<>(passed);
        more.add(current());
        return new Progress(Phase.BETWEEN, changed, more, build, usual, baseline, reason);
    }

    Progress withNonePassed() {
        return new Progress(phase, changed, Set.of(), build, usual, baseline, reason);
    }

    Progress goingBack(String why) {
        return new Progress(Phase.GOING_BACK, changed, passed, build, usual, baseline, why);
    }

    Progress without(String node) {
        SequencedMap<String, String> fewer = new LinkedHashMap<>(changed);
        fewer.remove(node);
        return new Progress(phase, fewer, passed, build, usual, baseline, reason);
    }

    String current() {
        return changed.sequencedKeySet().getLast();
    }

    String toJson() {
        List<Json.Member> nodes = new ArrayList<>();
        changed.forEach(
                (node, earlier) -> nodes.add(new Json.Member(node, new Json.Text(earlier))));
        return new Json.Obj(
                        List.of(
                                new Json.Member("Phase", new Json.Text(phase.name())),
                                new Json.Member("Changed", new Json.Obj(nodes)),
                                new Json.Member(
                                        "Passed",
                                        new Json.Arr(
                                                passed.stream()
                                                        .<Json>map(Json.Text::new)
                                                        .toList())),
                                new Json.Member("Build", new Json.Text(build)),
                                number("UsualRate", usual.requestsPerSecond),
                                number("UsualFailedShare", usual.failedShare),
                                new Json.Member("Baseline", baseline.toJson()),
                                new Json.Member("Reason", new Json.Text(reason))))
                .serialize();
    }

    /** Returns empty if the text is not what {@link #toJson} writes. */
    static Optional<Progress> parse(String text) {
        try {
            Json json = Json.of(text.getBytes(UTF_8)).orElse(Json.missing());
            SequencedMap<String, String> changed = new LinkedHashMap<>();
            members(json.member("Changed"))
                    .forEach(node -> changed.put(node.name(), node.value().text()));
            Phase phase = Phase.valueOf(json.member("Phase").text());
            if (changed.isEmpty() && (phase == Phase.RESTARTING || phase == Phase.WATCHING)) {
                return Optional.empty();
            }
            return Optional.of(
                    new Progress(
                            phase,
                            changed,
                            new TreeSet<>(json.member("Passed").texts("")),
                            json.member("Build").text(),
                            new Usual(number(json, "UsualRate"), number(json, "UsualFailedShare")),
                            NodeBaseline.of(json.member("Baseline")),
                            json.member("Reason").text()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static Json.Member number(String name, double value) {
        return new Json.Member(name, new Json.Raw(Double.toString(value)));
    }

    static double number(Json json, String name) {
        return Double.parseDouble(json.member(name).text());
    }

    static List<Json.Member> members(Json json) {
        return json instanceof Json.Obj(List<Json.Member> members) ? members : List.of();
    }
}

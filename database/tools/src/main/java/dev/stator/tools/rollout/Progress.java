package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * How far a rollout has come. It is stored before each step that it announces, and holds no
 * command.
 *
 * <pre>
 * BETWEEN ─► RESTARTING ─► WATCHING ─► BETWEEN ─► … ─► COMPLETE
 *    any of these ─► GOING_BACK ─► COMPLETE, without changed nodes
 * </pre>
 *
 * @param before the build that each node had at the beginning
 * @param starts the epoch second at which each node's process had started before the first restart.
 *     A node that was taken back has none
 * @param changed the nodes for which the new command may have run. The last is the one that is
 *     restarted or watched
 * @param passed the changed nodes that have worked well for their whole watch, each with the epoch
 *     second at which that process started
 * @param build that of the first changed node; empty until it has returned
 * @param baseline of the last changed node
 * @param reason why the rollout goes back
 */
record Progress(
        Phase phase,
        Map<String, String> before,
        Map<String, Long> starts,
        SequencedSet<String> changed,
        Map<String, Long> passed,
        String build,
        Usual usual,
        NodeBaseline baseline,
        String reason) {
    static final Progress NONE =
            new Progress(
                    Phase.COMPLETE,
                    Map.of(),
                    Map.of(),
                    new LinkedHashSet<>(),
                    Map.of(),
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
        return new Progress(next, before, starts, changed, passed, build, usual, baseline, reason);
    }

    Progress with(Usual measured) {
        return new Progress(
                phase, before, starts, changed, passed, build, measured, baseline, reason);
    }

    Progress with(NodeBaseline measured) {
        return new Progress(phase, before, starts, changed, passed, build, usual, measured, reason);
    }

    /** Notes the builds of the nodes that it does not know yet. */
    Progress withBuilds(Map<String, String> builds) {
        Map<String, String> all = new TreeMap<>(builds);
        all.putAll(before);
        return new Progress(phase, all, starts, changed, passed, build, usual, baseline, reason);
    }

    /** Notes the starts of the nodes that it does not know yet. */
    Progress withStarts(Map<String, Long> startSeconds) {
        Map<String, Long> all = new TreeMap<>(startSeconds);
        all.putAll(starts);
        return new Progress(phase, before, all, changed, passed, build, usual, baseline, reason);
    }

    /** Adds the nodes that are not changed yet. */
    Progress withAll(Collection<String> nodes) {
        SequencedSet<String> more = new LinkedHashSet<>(changed);
        more.addAll(nodes);
        return new Progress(phase, before, starts, more, passed, build, usual, baseline, reason);
    }

    Progress restarting(String node, NodeBaseline measured) {
        SequencedSet<String> more = new LinkedHashSet<>(changed);
        more.addLast(node);
        return new Progress(
                Phase.RESTARTING, before, starts, more, passed, build, usual, measured, reason);
    }

    Progress watching(String newBuild) {
        return new Progress(
                Phase.WATCHING, before, starts, changed, passed, newBuild, usual, baseline, reason);
    }

    Progress withCurrentPassed(long startSecond) {
        Map<String, Long> more = new TreeMap<>(passed);
        more.put(current(), startSecond);
        return new Progress(
                Phase.BETWEEN, before, starts, changed, more, build, usual, baseline, reason);
    }

    /** No node counts as passed, nor the watched one as restarted. */
    Progress takenOver() {
        return new Progress(
                phase == Phase.WATCHING ? Phase.RESTARTING : phase,
                before,
                starts,
                changed,
                Map.of(),
                build,
                usual,
                baseline,
                reason);
    }

    Progress withNotPassed(String node) {
        Map<String, Long> fewer = new TreeMap<>(passed);
        fewer.remove(node);
        return new Progress(phase, before, starts, changed, fewer, build, usual, baseline, reason);
    }

    Progress goingBack(String why) {
        return new Progress(
                Phase.GOING_BACK, before, starts, changed, passed, build, usual, baseline, why);
    }

    Progress without(String node) {
        SequencedSet<String> fewer = new LinkedHashSet<>(changed);
        fewer.remove(node);
        Map<String, Long> others = new TreeMap<>(starts);
        others.remove(node);
        return new Progress(phase, before, others, fewer, passed, build, usual, baseline, reason);
    }

    String current() {
        return changed.getLast();
    }

    boolean had(String node, String title) {
        return title.equals(before.get(node));
    }

    /** Returns whether all nodes had the new build already. */
    boolean keepsBuild() {
        return before.values().stream().allMatch(build::equals);
    }

    /** Only another build shows that a node still has what the new command gave it. */
    boolean mustRestartAgain() {
        return phase == Phase.RESTARTING || (phase == Phase.WATCHING && had(current(), build));
    }

    String toJson() {
        List<Json.Member> nodes = new ArrayList<>();
        before.forEach((node, earlier) -> nodes.add(new Json.Member(node, new Json.Text(earlier))));
        return new Json.Obj(
                        List.of(
                                new Json.Member("Phase", new Json.Text(phase.name())),
                                new Json.Member("Before", new Json.Obj(nodes)),
                                seconds("Starts", starts),
                                texts("Changed", changed),
                                seconds("Passed", passed),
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
            Map<String, String> before = new TreeMap<>();
            members(json.member("Before"))
                    .forEach(node -> before.put(node.name(), node.value().text()));
            SequencedSet<String> changed = new LinkedHashSet<>(json.member("Changed").texts(""));
            Phase phase = Phase.valueOf(json.member("Phase").text());
            if (changed.isEmpty() && (phase == Phase.RESTARTING || phase == Phase.WATCHING)) {
                return Optional.empty();
            }
            return Optional.of(
                    new Progress(
                            phase,
                            before,
                            seconds(json.member("Starts")),
                            changed,
                            seconds(json.member("Passed")),
                            json.member("Build").text(),
                            new Usual(number(json, "UsualRate"), number(json, "UsualFailedShare")),
                            NodeBaseline.of(json.member("Baseline")),
                            json.member("Reason").text()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Json.Member seconds(String name, Map<String, Long> ofNodes) {
        List<Json.Member> nodes = new ArrayList<>();
        ofNodes.forEach((node, second) ->
                nodes.add(new Json.Member(node, new Json.Raw(second.toString()))));
        return new Json.Member(name, new Json.Obj(nodes));
    }

    private static Map<String, Long> seconds(Json json) {
        Map<String, Long> ofNodes = new TreeMap<>();
        members(json)
                .forEach(node -> ofNodes.put(node.name(), Long.parseLong(node.value().text())));
        return ofNodes;
    }

    static Json.Member texts(String name, Collection<String> values) {
        return new Json.Member(
                name, new Json.Arr(values.stream().<Json>map(Json.Text::new).toList()));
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

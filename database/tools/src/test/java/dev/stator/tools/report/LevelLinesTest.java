package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.BuildLines;
import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.NodeState;
import dev.stator.model.admin.NodeCall.Nodes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LevelLinesTest {
    private static final Build OLD =
            build("stator: 0.1.0-SNAPSHOT\nhighest feature level: 10\n", "");
    private static final Build NEW =
            build(BuildLines.write("0.1.0", "abc", 11), "canaries: false\n");
    private static final Build HELD =
            build(BuildLines.write("0.1.0", "abc", 11), "featureLevel: 10\n");

    private static Build build(String versions, String settings) {
        return BuildLines.read(versions, settings, 10).orElseThrow();
    }

    private static LevelLines of(List<String> rollouts, Build a, Build b, Build c) {
        List<ListedNode> nodes =
                Stream.of("a", "b", "c")
                        .map(name ->
                                new ListedNode(
                                        name,
                                        name,
                                        NodeState.ACTIVE,
                                        1,
                                        0,
                                        List.of(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.of(true),
                                        Optional.empty(),
                                        Optional.empty()))
                        .toList();
        return new LevelLines(
                new Nodes(nodes, Optional.empty())
                        .with(new Level(10, rollouts), Map.of("a", a, "b", b, "c", c)));
    }

    @Test
    void eachBuildAndEachHoldIsNamed() {
        assertThat(of(List.of("123456789012"), NEW, HELD, OLD).lines())
                .containsExactly(
                        "build 0.1.0 (abc, level 11) offers level 11: a",
                        "build 0.1.0 (abc, level 11) offers level 10: b",
                        "build 0.1.0-SNAPSHOT (level 10) offers level 10: c",
                        "the cluster has feature level 10, held by a rollout in account 123456789012 and by featureLevel in the configuration of b");
    }

    @Test
    void theWarningComesOnlyWhenOneRestartCanRaiseTheLevel() {
        assertThat(of(List.of(), NEW, NEW, OLD).warning().orElseThrow())
                .startsWith("only c keeps the cluster at feature level 10");
        assertThat(of(List.of(), HELD, NEW, NEW).warning().orElseThrow())
                .startsWith("only a keeps");
        assertThat(of(List.of(), NEW, OLD, OLD).warning()).isEmpty();
        assertThat(of(List.of(), NEW, HELD, OLD).warning()).isEmpty();
        assertThat(of(List.of("123456789012"), NEW, NEW, OLD).warning()).isEmpty();
    }
}

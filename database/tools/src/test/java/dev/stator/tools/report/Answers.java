package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.GroupCall.Groups;
import dev.stator.model.admin.GroupCall.ListGroups;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.model.admin.ScrubCall.ListScrubs;
import dev.stator.model.admin.ScrubCall.Scrubs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Reads the answers of tests. In their texts, ' stands for ". */
final class Answers {
    private static final String HEALTHY_ARCHIVE =
            """
            {'State':'OPEN','Manifest':1,'Layers':0,'StoredBytes':0,'WantedBases':0,'Checking':false,
             'Tables':[],'Nodes':[],'Findings':[],'LostBackups':0,'LostWindows':0,'ShortBackups':0,'Losses':[]}
            """;

    private Answers() {}

    static Nodes nodes(String text) {
        return OperatorCallJson.readAnswer(new ListNodes(false), parse(text));
    }

    static Groups groups(String text) {
        return OperatorCallJson.readAnswer(new ListGroups(Optional.empty()), parse(text));
    }

    static Scrubs scrubs(String text) {
        return OperatorCallJson.readAnswer(
                new ListScrubs(Optional.empty(), new LinkedHashMap<>(), false), parse(text));
    }

    /** Takes the members that the text lacks from an open archive without tables. */
    static Archive archive(String text) {
        Json.Obj given = parse(text);
        List<Json.Member> members = new ArrayList<>(given.members());
        parse(HEALTHY_ARCHIVE).members().stream()
                .filter(member -> !given.member(member.name()).isPresent())
                .forEach(members::add);
        return OperatorCallJson.readAnswer(new DescribeArchive(false), new Json.Obj(members));
    }

    private static Json.Obj parse(String text) {
        return (Json.Obj) Json.parse(text.replace('\'', '"'));
    }
}

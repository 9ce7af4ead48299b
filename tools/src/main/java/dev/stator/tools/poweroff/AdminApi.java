package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.report.GroupPage;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.NodePage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The operations of {@code stator admin}, through one node. An IOException says that one is to be
 * repeated.
 */
record AdminApi(AdminClient admin) {
    AdminApi(WaitingClient node) {
        this(new AdminClient(node));
    }

    void drain(Node drained) throws IOException, InterruptedException {
        admin.ask("DrainNode", "{\"NodeName\":\"%s\",\"Drain\":true}".formatted(drained.name()));
    }

    /** Takes a node out of the cluster, unless an earlier call has. */
    void remove(Node removed) throws IOException, InterruptedException {
        if (listed(removed).isPresent()) {
            admin.ask("RemoveNode", "{\"NodeName\":\"%s\"}".formatted(removed.name()));
        }
    }

    long replicasOn(Node member) throws IOException, InterruptedException {
        return listed(member)
                .orElseThrow(() -> new IOException(member.name() + " is not listed"))
                .member("Replicas")
                .number();
    }

    private Optional<Json> listed(Node member) throws IOException, InterruptedException {
        return Json.parse(admin.ask("ListNodes", "{}")).member("Nodes").list().stream()
                .filter(listed -> listed.member("Name").text().equals(member.name()))
                .findFirst();
    }

    /** Returns how many partitions the table and its index have. */
    int partitions() throws IOException, InterruptedException {
        return (int)
                groups().stream()
                        .flatMap(page -> page.groups().stream())
                        .filter(group -> group.table().startsWith(Table.NAME))
                        .count();
    }

    /** Returns what {@code stator admin health} finds wrong. */
    Optional<String> illness() throws IOException, InterruptedException {
        Health health = Health.of(NodePage.of(admin.ask("ListNodes", "{}")));
        groups().forEach(health::add);
        return health.isHealthy()
                ? Optional.empty()
                : Optional.of(String.join("; ", health.forPeople().lines().toList()));
    }

    /** Fails if the table has no replica left, which no wait would mend. */
    void checkReplicasExist() throws FindingException, IOException, InterruptedException {
        List<GroupPage.Replica> replicas =
                groups().stream()
                        .flatMap(page -> page.groups().stream())
                        .filter(group -> group.table().equals(Table.NAME))
                        .flatMap(group -> group.members().stream())
                        .toList();
        if (!replicas.isEmpty()
                && replicas.stream().allMatch(replica -> replica.state().equals("MISSING"))) {
            throw new FindingException("every node has lost all its replicas of the table");
        }
    }

    private List<GroupPage> groups() throws IOException, InterruptedException {
        List<GroupPage> pages = new ArrayList<>();
        for (Optional<String> after = Optional.of("0");
                after.isPresent();
                after = pages.getLast().last()) {
            pages.add(GroupPage.of(admin.ask("ListGroups", AdminClient.startAfter(after.get()))));
        }
        return pages;
    }
}

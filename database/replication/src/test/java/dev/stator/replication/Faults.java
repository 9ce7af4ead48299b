package dev.stator.replication;

import dev.stator.replication.GroupCluster.SimulatedNode;

/** What goes wrong in a history of one group. */
final class Faults {
    private Faults() {}

    static void disturb(GroupCluster cluster, boolean network, boolean crashes) {
        SimulatedNode a = cluster.nodes.get(cluster.random.nextInt(cluster.nodes.size()));
        SimulatedNode b = cluster.nodes.get(cluster.random.nextInt(cluster.nodes.size()));
        int dice = cluster.random.nextInt(100);
        if (network && dice < 4) {
            cluster.cut(a, b, true);
        } else if (network && dice < 12) {
            cluster.cut.clear();
        } else if (crashes && dice < 20 && a.up) {
            a.crash();
        } else if (crashes && dice < 22) {
            cluster.nodes.forEach(node -> {
                if (node.up) {
                    node.crash();
                }
            });
        } else if (crashes && dice < 45 && !a.up) {
            a.start();
        }
    }

    /** Nothing goes wrong any more. */
    static void end(GroupCluster cluster) {
        cluster.cut.clear();
        cluster.lossRate = 0;
        cluster.repeatRate = 0;
        cluster.nodes.forEach(node -> {
            if (!node.up) {
                node.start();
            }
        });
    }
}

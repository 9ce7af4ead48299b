package dev.stator.tools.profile;

import java.util.List;

/**
 * The categories to which profile samples are attributed. The innermost frame that matches a
 * category decides, so a hash map's cost goes to the code that uses it.
 */
public enum Activity {
    NETWORK(
            "network calls",
            "io.netty.channel.epoll.Native.epollWait",
            "io.netty.channel.unix.",
            "io.netty.channel.epoll.LinuxSocket",
            "io.netty.channel.uring.",
            "sun.nio.ch.SocketDispatcher"),
    HAND_OVER(
            "hand-over between threads",
            "io.netty.channel.epoll.Native.eventFd",
            "java.util.concurrent.locks.LockSupport",
            "dev.stator.server.roles.runtime.EventLoop"),
    SIGNATURE("signature", "dev.stator.server.security.signature."),
    JSON("JSON", "dev.stator.server.endpoint.json.", "tools.jackson."),
    RESPONSE(
            "response",
            "dev.stator.server.endpoint.http.Response",
            "dev.stator.server.endpoint.http.HttpResponses",
            "dev.stator.server.endpoint.http.JsonFormat",
            "dev.stator.server.endpoint.http.RequestAccounting",
            "dev.stator.server.endpoint.http.Exchange"),
    HTTP(
            "HTTP",
            "dev.stator.server.endpoint.http.",
            "dev.stator.server.network.inbound.",
            "io.netty."),
    OPERATION(
            "operation and validation",
            "dev.stator.router.operations.",
            "dev.stator.api.",
            "dev.stator.model.validation.",
            "dev.stator.model.expression.",
            "dev.stator.model.capacity."),
    ROUTING(
            "routing and metadata",
            "dev.stator.router.routing.",
            "dev.stator.router.admission.",
            "dev.stator.protocol.admission.",
            "dev.stator.controlplane.memds."),
    CONSENSUS("consensus", "dev.stator.replication.", "dev.stator.storagenode.shard."),
    LOG(
            "log",
            "dev.stator.storageengine.wal.",
            "dev.stator.storageengine.disk.",
            "sun.nio.ch.FileDispatcher"),
    STORE("store", "org.rocksdb.", "dev.stator.storageengine.store.", "dev.stator.protocol.store."),
    ARCHIVE(
            "archive",
            "dev.stator.archive.",
            "dev.stator.server.roles.archive.",
            "com.github.luben.zstd."),
    PARTITION("partition", "dev.stator.storagenode.partition.", "dev.stator.protocol.format."),
    MESSAGES(
            "messages",
            "dev.stator.protocol.messages.",
            "dev.stator.protocol.encoding.",
            "dev.stator.protocol.items.",
            "dev.stator.protocol.admin.",
            "dev.stator.protocol.archive.",
            "dev.stator.protocol.globaltables.",
            "dev.stator.protocol.nodes.",
            "dev.stator.protocol.partitions.",
            "dev.stator.protocol.scrub.",
            "dev.stator.protocol.streams.",
            "dev.stator.protocol.tables.",
            "dev.stator.protocol.throttling.",
            "dev.stator.server.network.rpc."),
    CONTROL("control plane", "dev.stator.controlplane.autoadmin.", "dev.stator.protocol.jobs."),
    RUNTIME(
            "runtime",
            "dev.stator.server.roles.runtime.",
            "dev.stator.server.roles.node.",
            "dev.stator.server.startup.directory.",
            "dev.stator.server.endpoint.",
            "dev.stator.server.monitoring.",
            "dev.stator.server.network.outbound.",
            "dev.stator.server.roles.globaltables.",
            "dev.stator.server.security.audit.",
            "dev.stator.protocol.availability.",
            "dev.stator.protocol.alarms.",
            "dev.stator.server.startup.join.",
            "dev.stator.bootstrap.join.",
            "dev.stator.server.startup.background.",
            "dev.stator.server.startup.embedded.",
            "dev.stator.server.startup.process.",
            "dev.stator.protocol.scheduling."),
    OTHER("other code");

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
    private final List<String> prefixes;

    Activity(String label, String... prefixes) {
        this.label = label;
        this.prefixes = List.of(prefixes);
    }

    public String label() {
        return label;
    }

    /**
     * The activity that a stack shows.
     *
     * @param frames class and method, the innermost first
     */
    public static Activity of(List<String> frames) {
        for (String frame : frames) {
            for (Activity activity : values()) {
                for (String prefix : activity.prefixes) {
                    if (frame.startsWith(prefix)) {
                        return activity;
                    }
                }
            }
        }
        return OTHER;
    }
}

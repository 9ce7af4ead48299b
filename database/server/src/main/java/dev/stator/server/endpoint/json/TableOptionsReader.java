package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.tables.TableChange;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the settings that CreateTable and UpdateTable share, and tags. */
final class TableOptionsReader {
    private @Nullable StreamSpecification stream;
    private @Nullable SseSpecification sse;
    private @Nullable String tableClass;
    private final Map<String, TableChange.Immediate> immediate = new HashMap<>();

    /** Reads the member and returns true if it is one of the shared settings. */
    boolean read(String member, RequestReader in, Violations violations) {
        switch (member) {
            case "StreamSpecification" -> stream = stream(in, violations);
            case "SSESpecification" -> sse = sse(in, "sSESpecification", violations);
            case "TableClass" -> tableClass = in.string();
            case "DeletionProtectionEnabled" ->
                    immediate.put(
                            "DeletionProtection", new TableChange.DeletionProtection(in.bool()));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Adds a setting that only UpdateTable has. */
    void add(String name, TableChange.Immediate setting) {
        immediate.put(name, setting);
    }

    TableOptions options(Violations violations) {
        return new TableOptions(
                Optional.ofNullable(stream),
                Optional.ofNullable(sse),
                MemberConstraints.TABLE_CLASS.find(tableClass),
                immediate);
    }

    /**
     * Refuses an unknown table class. That error has its own message, and comes after all
     * violations.
     */
    void checkTableClass() {
        if (tableClass != null && MemberConstraints.TABLE_CLASS.find(tableClass).isEmpty()) {
            throw ApiException.validation(
                    "Invalid table-class parameter provided. Please try again with a valid"
                            + " table-class value: [STANDARD, STANDARD_INFREQUENT_ACCESS].");
        }
    }

    private static StreamSpecification stream(RequestReader in, Violations violations) {
        Boolean enabled = null;
        String viewType = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "StreamEnabled" -> enabled = in.bool();
                case "StreamViewType" -> viewType = in.string();
                default -> in.skip();
            }
        }
        if (enabled == null) {
            violations.addNull("streamSpecification.streamEnabled");
        }
        return new StreamSpecification(
                Boolean.TRUE.equals(enabled),
                MemberConstraints.STREAM_VIEW_TYPE.check(
                        "streamSpecification", viewType, violations));
    }

    static SseSpecification sse(RequestReader in, String path, Violations violations) {
        Boolean enabled = null;
        String type = null;
        String keyId = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Enabled" -> enabled = in.bool();
                case "SSEType" -> type = in.string();
                case "KMSMasterKeyId" -> keyId = in.string();
                default -> in.skip();
            }
        }
        if (keyId != null) {
            MemberConstraints.KMS_MASTER_KEY_ID.checkRequired(path, keyId, violations);
        }
        return new SseSpecification(
                Optional.ofNullable(enabled),
                MemberConstraints.SSE_TYPE.check(path, type, violations),
                Optional.ofNullable(keyId));
    }

    static List<Tag> tags(RequestReader in) {
        List<Tag> tags = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            tags.add(tag(in));
        }
        return tags;
    }

    private static Tag tag(RequestReader in) {
        String key = null;
        String value = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Key" -> key = in.string();
                case "Value" -> value = in.string();
                default -> in.skip();
            }
        }
        return new Tag(key, value);
    }
}

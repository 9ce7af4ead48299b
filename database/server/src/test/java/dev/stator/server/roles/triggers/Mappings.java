package dev.stator.server.roles.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Mappings and records for tests. */
final class Mappings {
    static final String ACCOUNT = "123456789012";

    private Mappings() {}

    static Mapping of(String uuid, boolean isEnabled, String... patterns) {
        return of(uuid, isEnabled, -1, patterns);
    }

    static Mapping of(String uuid, boolean isEnabled, int retries, String... patterns) {
        return new Mapping(
                uuid,
                ACCOUNT,
                "eu-west-1",
                new StreamName("orders", "2030-01-01T00:00:00.000"),
                Mapping.StartingPosition.LATEST,
                new MappingSettings(
                        "f",
                        isEnabled,
                        100,
                        60,
                        1,
                        -1,
                        retries,
                        false,
                        true,
                        List.of(patterns),
                        Optional.of(new FailureDestination.Bucket("failed")),
                        false),
                1);
    }

    static StreamRecord record(Map<String, AttributeValue> image, boolean byService) {
        StreamRecord.Images images =
                new StreamRecord.Images(
                        Item.of(Map.of("k", new AttributeValue.S("a"))),
                        Optional.of(Item.of(image)),
                        Optional.empty());
        return new StreamRecord(
                "id",
                byService ? StreamRecord.EventName.REMOVE : StreamRecord.EventName.INSERT,
                "eu-west-1",
                new StreamRecord.Change(
                        1_000, "100", image.size(), StreamViewType.NEW_IMAGE, images),
                byService);
    }
}

package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.throttling.ThrottlingSetting;

/** The item of the system group that holds the setting of throttling. */
final class ThrottlingItem {
    private static final AttributeValue.S KIND = new AttributeValue.S("throttling");
    private static final AttributeValue.S NAME = new AttributeValue.S("cluster");
    private static final String SETTING = "Setting";

    static final RecordFormat<ThrottlingSetting> FORMAT =
            new RecordFormat<>(
                    PlacementKey.of(KIND, NAME),
                    ThrottlingSetting.DEFAULT,
                    ThrottlingItem::decode,
                    ThrottlingItem::encode,
                    setting -> SystemItems.hasVersion(setting.version()));

    private ThrottlingItem() {}

    private static Item encode(ThrottlingSetting setting, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, NAME);
        item.put(SETTING, new AttributeValue.B(setting.encode()));
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(setting.version()));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    private static ThrottlingSetting decode(Item item) {
        if (item.get(SETTING) instanceof AttributeValue.B(Bytes bytes)) {
            return ThrottlingSetting.decode(bytes);
        }
        throw new MalformedEncodingException("not binary: " + SETTING);
    }
}

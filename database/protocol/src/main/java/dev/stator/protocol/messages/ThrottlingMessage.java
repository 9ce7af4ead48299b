package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.List;

/** A message to an auto-admin about throttling. */
@Tag(50)
@To(Address.Role.ADMIN)
public sealed interface ThrottlingMessage extends Message {

    /** The leading auto-admin sends a node the setting: when it changes, and then periodically. */
    @Tag(value = 1, since = FeatureLevel.THROTTLING)
    record PushThrottling(ThrottlingSetting setting) implements ThrottlingMessage {}

    /** The rate at which an on-demand table or global index was read or written. */
    record Peak(TableId tableOrIndex, Access access, long unitsPerSecond) {}

    /** GAC reports to auto-admin the rates above half of an on-demand capacity. */
    @Tag(value = 2, since = FeatureLevel.THROTTLING)
    record PeaksSeen(List<Peak> peaks) implements ThrottlingMessage {
        public PeaksSeen {
            peaks = List.copyOf(peaks);
        }
    }
}

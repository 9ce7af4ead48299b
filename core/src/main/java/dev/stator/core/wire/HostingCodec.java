package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.table.TableDescriptorCodec;

/** What is said of replicas as a whole: their descriptors. */
final class HostingCodec {
    private HostingCodec() {}

    static void write(BinaryWriter writer, ReplicaDescriptor descriptor) {
        Fields.writeGroup(writer, descriptor.group());
        writer.writeVarint(descriptor.tableId());
        Fields.writeRange(writer, descriptor.range());
        Fields.writeMembers(writer, descriptor.members());
        Fields.writeOptional(
                writer,
                descriptor.localSchema(),
                (out, schema) -> ItemCodec.write(out, TableDescriptorCodec.toItem(schema)));
    }

    static ReplicaDescriptor readDescriptor(BinaryReader reader) {
        return new ReplicaDescriptor(
                Fields.readGroup(reader),
                reader.readVarint(),
                Fields.readRange(reader),
                Fields.readMembers(reader),
                Fields.readOptional(
                        reader, in -> TableDescriptorCodec.schemaFromItem(ItemCodec.readItem(in))));
    }
}

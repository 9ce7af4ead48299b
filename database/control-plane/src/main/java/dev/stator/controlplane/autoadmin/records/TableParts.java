package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The items that hold the partitions of one version of a table's record. The table's item names
 * pages, and each page names partitions:
 *
 * <pre>
 * table ──► page 0 ──► partition, partition, ...
 *       ──► page 1 ──► ...
 * </pre>
 *
 * A change writes new parts beside the old ones, and then the table's item on the condition that it
 * is unchanged. That one write commits the change: before it no item names the new parts, and after
 * it none names the replaced ones.
 *
 * <p>A version names only parts of the previous version and parts written for itself. So a part
 * that a version does not name, and that was not written for a later version, is never named again.
 * Any auto-admin may delete it at any time, even a deposed one. A table is created with its
 * partitions in its own item, so parts without a table belong to a deleted one.
 *
 * @param partitions the partitions, in the order of their groups
 */
record TableParts(List<PartName> pages, List<NamedPart> partitions) {
    /** The parts of a record whose item holds the partitions itself. */
    static final TableParts NONE = new TableParts(List.of(), List.of());

    /** This many names fill a page of 3.5 KB. The table's item grows by 14 bytes with each page. */
    static final int PAGE_PARTITIONS = 256;

    record NamedPart(PartName name, PartitionPart part) {}

    /**
     * The difference to the parts of another version.
     *
     * @param added the items to write before the table's item
     * @param replaced the parts to delete after it
     */
    record PartsChange(TableParts after, List<Item> added, List<PartName> replaced) {}

    List<PartName> names() {
        return Stream.concat(pages.stream(), partitions.stream().map(NamedPart::name)).toList();
    }

    /** Returns the change from these parts to those of a later version of the record. */
    PartsChange changeTo(TableRecord record) {
        List<Item> added = new ArrayList<>();
        List<PartName> replaced = new ArrayList<>();
        List<NamedPart> current = new ArrayList<>();
        int next = 0;
        for (PartitionPart part : PartitionPart.allOf(record)) {
            NamedPart kept = null;
            while (next < partitions.size()
                    && partitions.get(next).part().group() <= part.group()) {
                NamedPart known = partitions.get(next++);
                if (known.part().equals(part)) {
                    kept = known;
                } else {
                    replaced.add(known.name());
                }
            }
            current.add(
                    kept != null
                            ? kept
                            : new NamedPart(
                                    add(
                                            record,
                                            PartName.Kind.PARTITION,
                                            part.group(),
                                            PartItems.content(part),
                                            added),
                                    part));
        }
        partitions.subList(next, partitions.size()).forEach(gone -> replaced.add(gone.name()));
        List<PartName> currentPages = pagesOf(record, current, added);
        for (int page = 0; page < pages.size(); page++) {
            if (page >= currentPages.size() || !pages.get(page).equals(currentPages.get(page))) {
                replaced.add(pages.get(page));
            }
        }
        return new PartsChange(new TableParts(currentPages, current), added, replaced);
    }

    private List<PartName> pagesOf(TableRecord record, List<NamedPart> current, List<Item> added) {
        List<PartName> currentPages = new ArrayList<>();
        for (int page = 0; page * PAGE_PARTITIONS < current.size(); page++) {
            List<PartName> names = namesOn(page, current);
            currentPages.add(
                    page < pages.size() && names.equals(namesOn(page, partitions))
                            ? pages.get(page)
                            : add(
                                    record,
                                    PartName.Kind.PAGE,
                                    page,
                                    PartItems.content(names),
                                    added));
        }
        return currentPages;
    }

    private static List<PartName> namesOn(int page, List<NamedPart> all) {
        int end = Math.min(all.size(), (page + 1) * PAGE_PARTITIONS);
        return all.subList(page * PAGE_PARTITIONS, end).stream().map(NamedPart::name).toList();
    }

    private static PartName add(
            TableRecord record, PartName.Kind kind, long number, Item content, List<Item> added) {
        PartName name = PartItems.name(record, kind, number, content);
        added.add(PartItems.item(name, content));
        return name;
    }
}

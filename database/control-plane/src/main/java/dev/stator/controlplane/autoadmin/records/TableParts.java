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
record TableParts(List<PartName> pages, List<Named> partitions) {
    /** The parts of a record whose item holds the partitions itself. */
    static final TableParts NONE = new TableParts(List.of(), List.of());

    /** So many names fill a page of 3.5 KB. The table's item grows by 14 bytes with each page. */
    static final int PAGE_PARTITIONS = 256;

    record Named(PartName name, PartitionPart part) {}

    /**
     * The difference to the parts of another version.
     *
     * @param added the items to write before the table's item
     * @param replaced the parts to delete after it
     */
    record Change(TableParts after, List<Item> added, List<PartName> replaced) {}

    List<PartName> names() {
        return Stream.concat(pages.stream(), partitions.stream().map(Named::name)).toList();
    }

    /** Returns the change from these parts to those of a later version of the record. */
    Change changeTo(TableRecord record) {
        List<Item> added = new ArrayList<>();
        List<PartName> replaced = new ArrayList<>();
        List<Named> present = new ArrayList<>();
        int next = 0;
        for (PartitionPart part : PartitionPart.allOf(record)) {
            Named kept = null;
            while (next < partitions.size()
                    && partitions.get(next).part().group() <= part.group()) {
                Named known = partitions.get(next++);
                if (known.part().equals(part)) {
                    kept = known;
                } else {
                    replaced.add(known.name());
                }
            }
            present.add(
                    kept != null
                            ? kept
                            : new Named(
                                    add(
                                            record,
                                            PartName.Kind.PARTITION,
                                            part.group(),
                                            PartItems.content(part),
                                            added),
                                    part));
        }
        partitions.subList(next, partitions.size()).forEach(gone -> replaced.add(gone.name()));
        List<PartName> presentPages = pagesOf(record, present, added);
        for (int page = 0; page < pages.size(); page++) {
            if (page >= presentPages.size() || !pages.get(page).equals(presentPages.get(page))) {
                replaced.add(pages.get(page));
            }
        }
        return new Change(new TableParts(presentPages, present), added, replaced);
    }

    private List<PartName> pagesOf(TableRecord record, List<Named> present, List<Item> added) {
        List<PartName> presentPages = new ArrayList<>();
        for (int page = 0; page * PAGE_PARTITIONS < present.size(); page++) {
            List<PartName> names = namesOn(page, present);
            presentPages.add(
                    page < pages.size() && names.equals(namesOn(page, partitions))
                            ? pages.get(page)
                            : add(
                                    record,
                                    PartName.Kind.PAGE,
                                    page,
                                    PartItems.content(names),
                                    added));
        }
        return presentPages;
    }

    private static List<PartName> namesOn(int page, List<Named> all) {
        int end = Math.min(all.size(), (page + 1) * PAGE_PARTITIONS);
        return all.subList(page * PAGE_PARTITIONS, end).stream().map(Named::name).toList();
    }

    private static PartName add(
            TableRecord record, PartName.Kind kind, long number, Item content, List<Item> added) {
        PartName name = PartItems.name(record, kind, number, content);
        added.add(PartItems.item(name, content));
        return name;
    }
}

package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.DescribedTable;
import dev.stator.interchange.files.ItemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sorts the entries of a seed into definitions of tables and sources of their items, and names each
 * entry that is neither.
 *
 * <pre>
 * people.json     a CreateTable request or a description: defines, say, the table "people"
 * template.yaml   a CloudFormation template: defines its tables
 * serverless.yml  a service of the Serverless Framework: the same, with the files that it includes
 * people.csv      items of that table, in any format that 'stator import' reads
 * people/         a folder of such files, or an export
 * dump/           a dynamodump: tables and their items
 * model.json      a NoSQL Workbench model: tables and their items
 * trigger.json    a CreateEventSourceMapping request: defines a trigger, as a template can
 * requests.json   requests of BatchWriteItem: items of the tables that they name
 * </pre>
 */
final class SeedFolder {
    private static final Pattern BACKUP =
            Pattern.compile("(?i).*(~|\\.(bak|backup|old|orig|tmp|swp|save|rej)(\\..*)?)");

    private final Consumer<String> report;
    private final Set<Path> included = new HashSet<>();
    private final Map<String, TableDefinition> tables = new TreeMap<>();
    private final Map<String, List<ItemSource>> sources = new HashMap<>();
    private final Map<String, TriggerDefinition> triggers = new TreeMap<>();

    /**
     * A file or folder with items.
     *
     * @param isShared whether its rows for other tables are accounted for elsewhere
     */
    record ItemSource(Path path, boolean isShared) {}

    /**
     * Reads the definitions.
     *
     * @param path a directory, or one file that defines tables
     * @param regions the server's regions; the first gets the tables
     */
    SeedFolder(Path path, List<String> regions, Consumer<String> report)
            throws IOException, SeedException {
        this.report = report;
        if (!Files.exists(path)) {
            throw new SeedException(path + " is no directory");
        }
        List<Path> others =
                readDefinitions(Files.isDirectory(path) ? entries(path) : List.of(path), regions);
        for (Path entry : readDescribed(others)) {
            assign(entry);
        }
        if (tables.isEmpty()) {
            throw new SeedException(
                    path
                            + " has no CreateTable request, a file like people.json, and no table of a"
                            + " CloudFormation template, serverless.yml, dynamodump or NoSQL Workbench model");
        }
    }

    Collection<TableDefinition> tables() {
        return tables.values();
    }

    Collection<TriggerDefinition> triggers() {
        return triggers.values();
    }

    List<ItemSource> sources(String table) {
        return sources.getOrDefault(table, List.of());
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    /**
     * Reads the definition files, and returns the other entries. A file for one table overrides a
     * template.
     */
    private List<Path> readDefinitions(List<Path> entries, List<String> regions)
            throws IOException, SeedException {
        List<DefinitionFile> files = new ArrayList<>();
        List<Path> others = new ArrayList<>();
        List<Path> rest = new ArrayList<>();
        for (Path entry : entries) {
            DefinitionFile.readService(entry, regions, included, report)
                    .ifPresentOrElse(files::add, () -> rest.add(entry));
        }
        rest.removeIf(entry -> included.contains(entry.toAbsolutePath().normalize()));
        for (Path entry : rest) {
            DefinitionFile.read(entry, regions, report)
                    .ifPresentOrElse(files::add, () -> others.add(entry));
        }
        files.sort(Comparator.comparing(file -> !file.isTemplate()));
        for (DefinitionFile file : files) {
            for (TableDefinition table : file.tables()) {
                TableDefinition before = tables.put(table.name(), table);
                if (before != null) {
                    reportOverridden(before, table);
                }
            }
            for (TriggerDefinition trigger : file.triggers()) {
                TriggerDefinition before = triggers.put(trigger.name(), trigger);
                if (before != null) {
                    report.accept(
                            "%s: not used: %s defines the same trigger"
                                    .formatted(before.origin(), trigger.origin()));
                }
            }
        }
        return others;
    }

    private void reportOverridden(TableDefinition unused, TableDefinition used) {
        report.accept(
                "%s: its definition is not used: %s defines the same table, %s"
                        .formatted(unused.origin(), used.origin(), used.name()));
    }

    /**
     * Reads dumps and models, and returns the other entries. One that is named after a table with a
     * definition of its own only gives that table its items.
     */
    private List<Path> readDescribed(List<Path> entries) throws IOException, SeedException {
        List<DescribedTable> described = new ArrayList<>();
        List<Path> others = new ArrayList<>();
        for (Path entry : entries) {
            List<DescribedTable> found = owner(entry).isEmpty() ? describedIn(entry) : List.of();
            if (found.isEmpty()) {
                others.add(entry);
            } else if (Files.isDirectory(entry)) {
                reportBesideDumps(entry, found);
            }
            described.addAll(found);
        }
        for (DescribedTable table : described) {
            TableDefinition definition = DefinitionFile.of(table, report);
            TableDefinition before = tables.putIfAbsent(table.name(), definition);
            if (before != null) {
                reportOverridden(definition, before);
            }
            boolean isModel = table.files().contains(table.source());
            add(table.name(), new ItemSource(isModel ? table.source() : folderOf(table), isModel));
        }
        return others;
    }

    private List<DescribedTable> describedIn(Path entry) throws IOException {
        String name = name(entry);
        if (name.startsWith(".")
                || isBackup(name)
                || !Files.isReadable(entry)
                || !(Files.isDirectory(entry) || name.matches(".*\\.json(\\.gz)?"))) {
            return List.of();
        }
        try {
            return DescribedTable.in(entry);
        } catch (UnreadableFileException e) {
            report.accept(e.withoutFlags());
            return List.of();
        }
    }

    private void reportBesideDumps(Path folder, List<DescribedTable> dumped) throws IOException {
        Set<Path> used = new HashSet<>();
        dumped.forEach(table -> used.add(folderOf(table)));
        if (!used.contains(folder)) {
            for (Path entry : entries(folder)) {
                if (!used.contains(entry)) {
                    report.accept(entry + ": not used: it is no table of the dump");
                }
            }
        }
    }

    private static Path folderOf(DescribedTable table) {
        return table.source().resolveSibling("");
    }

    private void assign(Path entry) throws IOException {
        Optional<OwningTable> owner = owner(entry);
        if (isBackup(name(entry).substring(owner.map(it -> it.prefix.length()).orElse(0)))) {
            report.accept(entry + ": not used: it is named like a backup");
            return;
        }
        if (owner.isPresent()) {
            add(owner.get().table, new ItemSource(entry, false));
            return;
        }
        Set<String> named = tablesNamedIn(entry);
        List<String> unknown = new ArrayList<>();
        for (String table : named) {
            if (tables.containsKey(table)) {
                add(table, new ItemSource(entry, true));
            } else {
                unknown.add(table);
            }
        }
        if (named.isEmpty()) {
            report.accept(entry + ": " + whyUnused(entry));
        } else if (!unknown.isEmpty()) {
            report.accept(
                    entry
                            + ": rows for tables without a definition are left out: "
                            + DisplayText.names(unknown));
        }
    }

    private String whyUnused(Path entry) {
        if (name(entry).matches("serverless\\.[cm]?[jt]s")) {
            return "not used: a seed runs no code; save the output of 'serverless print' as serverless.yml";
        }
        return included.stream().anyMatch(it -> it.startsWith(entry.toAbsolutePath().normalize()))
                ? "only its included files are used"
                : "not used: it is named after no table, and is no table definition of at most 1 MiB";
    }

    private Set<String> tablesNamedIn(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !name(file).matches("[^.].*\\.jsonl?(\\.gz)?")) {
            return Set.of();
        }
        CsvOptions any = new CsvOptions(null, List.of(), Map.of(), List.of(), false);
        try {
            return new ItemFile(file, new ItemFile.Options(null, null, any)).tables();
        } catch (UnreadableFileException e) {
            report.accept(e.withoutFlags());
            return Set.of();
        }
    }

    private record OwningTable(String prefix, String table) {}

    /**
     * Finds an entry's table: the one with the longest name or alias that the entry's name begins
     * with.
     */
    private Optional<OwningTable> owner(Path entry) {
        String prefix = name(entry);
        while (!tables.containsKey(prefix)) {
            for (TableDefinition table : tables.values()) {
                if (table.alias().equals(Optional.of(prefix))) {
                    return Optional.of(new OwningTable(prefix, table.name()));
                }
            }
            if (!prefix.contains(".")) {
                return Optional.empty();
            }
            prefix = prefix.substring(0, prefix.lastIndexOf('.'));
        }
        return Optional.of(new OwningTable(prefix, prefix));
    }

    private void add(String table, ItemSource source) {
        sources.computeIfAbsent(table, _ -> new ArrayList<>()).add(source);
    }

    private static boolean isBackup(String name) {
        return BACKUP.matcher(name).matches();
    }

    private static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }
}

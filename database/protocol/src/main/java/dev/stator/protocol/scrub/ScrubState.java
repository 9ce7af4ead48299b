package dev.stator.protocol.scrub;

import dev.stator.generator.BytesMin;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.Fields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What a partition knows of its scrub. The leader logs it, and every replica keeps it with its
 * position. Times are milliseconds since 1970 on the leader's clock.
 *
 * @param sinceMillis when the first pass began, or zero
 * @param verifiedMillis when the last complete pass began, or zero
 * @param ended the last pass that has reached its end, complete or not
 */
public record ScrubState(
        long sinceMillis,
        long verifiedMillis,
        Optional<ScrubPass> ended,
        Optional<ScrubPass> running,
        List<ScrubFinding> findings) {
    public static final ScrubState NONE =
            new ScrubState(0, 0, Optional.empty(), Optional.empty(), List.of());

    /** With this bound and that of keys, the state stays below 1.6 KB. */
    static final int FINDINGS_MAX = 8;

    static final int KEY_BYTES_MAX = 64;

    /** A finding that needs no operator is kept for this long. */
    static final long CLOSED_KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

    public ScrubState {
        findings = List.copyOf(findings);
    }

    static Bytes shortened(Bytes key) {
        return key.size() <= KEY_BYTES_MAX
                ? key
                : Bytes.copyOf(key.unsafeArray(), 0, KEY_BYTES_MAX);
    }

    /** Returns the number of the last pass that was begun, or zero. */
    public long lastPass() {
        return running.or(() -> ended).map(ScrubPass::number).orElse(0L);
    }

    /**
     * Returns whether the entry that logs this state has every replica hold a view of its store.
     */
    public boolean comparesReplicas() {
        return running.isPresent() && running.get().cursor().index() == 0;
    }

    /** Begins a pass, which takes the place of one that is running. */
    public ScrubState begin(long nowMillis, boolean isWanted) {
        ScrubPass pass =
                new ScrubPass(
                        lastPass() + 1,
                        nowMillis,
                        isWanted,
                        ScrubPass.Cursor.START,
                        0,
                        ScrubPass.Coverage.NONE);
        return new ScrubState(
                sinceMillis == 0 ? nowMillis : sinceMillis,
                verifiedMillis,
                ended,
                Optional.of(pass),
                findings);
    }

    public ScrubState with(ScrubPass pass) {
        return new ScrubState(sinceMillis, verifiedMillis, ended, Optional.of(pass), findings);
    }

    /** Returns whether the same pass already has a finding of this kind and node. */
    public boolean has(ScrubFinding finding) {
        return findings.stream()
                .anyMatch(known -> known.isLike(finding) && known.pass() == finding.pass());
    }

    /**
     * Adds a finding. One of the same kind and node is merged with it if it is from the same pass,
     * and is otherwise replaced. At the bound, open findings are kept first, and then recent ones.
     */
    public ScrubState with(ScrubFinding finding) {
        List<ScrubFinding> all = new ArrayList<>();
        ScrubFinding sum = finding;
        for (ScrubFinding known : findings) {
            if (!known.isLike(finding)) {
                all.add(known);
            } else if (known.pass() == finding.pass()) {
                sum = known.plus(finding.rows());
            }
        }
        all.add(sum);
        all.sort(
                Comparator.comparing((ScrubFinding each) -> each.kind().isOpen())
                        .thenComparingLong(ScrubFinding::pass)
                        .thenComparing(ScrubFinding::kind)
                        .reversed());
        return new ScrubState(
                sinceMillis,
                verifiedMillis,
                ended,
                running,
                all.subList(0, Math.min(all.size(), FINDINGS_MAX)));
    }

    /**
     * Ends the running pass. Only a complete one clears the open findings that it has not met
     * again.
     */
    public ScrubState end(long nowMillis) {
        ScrubPass pass = running.orElseThrow().at(ScrubPass.Cursor.START, 0);
        boolean isComplete = pass.coverage().isComplete();
        List<ScrubFinding> kept =
                findings.stream()
                        .filter(finding ->
                                finding.pass() == pass.number()
                                        || (finding.kind().isOpen()
                                                ? !isComplete
                                                : nowMillis - finding.foundMillis()
                                                        < CLOSED_KEPT_MILLIS))
                        .toList();
        return new ScrubState(
                sinceMillis,
                isComplete ? pass.beganMillis() : verifiedMillis,
                Optional.of(pass),
                Optional.empty(),
                kept);
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(sinceMillis);
        writer.writeVarint(verifiedMillis);
        Fields.writeOptional(writer, ended, ScrubPass::write);
        Fields.writeOptional(writer, running, ScrubPass::write);
        Fields.writeList(writer, findings, ScrubFinding::write);
    }

    @BytesMin(5)
    public static ScrubState read(BinaryReader reader) {
        return new ScrubState(
                reader.readVarint(),
                reader.readVarint(),
                Fields.readOptional(reader, ScrubPass::read),
                Fields.readOptional(reader, ScrubPass::read),
                Fields.readList(reader, ScrubFinding.BYTES_MIN, ScrubFinding::read));
    }
}

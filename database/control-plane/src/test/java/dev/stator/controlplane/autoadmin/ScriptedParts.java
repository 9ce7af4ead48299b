package dev.stator.controlplane.autoadmin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.workers.PartReport;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.PartWorkerPort;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The parts that one node's archiver offers, and those that its worker has. */
public final class ScriptedParts implements PartSourcePort, PartWorkerPort {
    public final Map<Work.Kind, Integer> workers = new TreeMap<>();
    public final List<WorkPart> offered = new ArrayList<>();
    public final Map<Long, PartState> ended = new TreeMap<>();
    public List<WorkPart> assigned = List.of();
    public Function<WorkPart, PartState> state = _ -> PartState.Running.BEGUN;

    @Override
    public void setWorkers(Work.Kind kind, int count) {
        workers.put(kind, count);
    }

    @Override
    public List<WorkPart> offered() {
        return List.copyOf(offered);
    }

    @Override
    public void ended(long id, PartState last) {
        assertThat(ended.put(id, last)).as("an earlier end of part %d", id).isNull();
        offered.removeIf(part -> part.id() == id);
    }

    @Override
    public void assign(List<WorkPart> parts) {
        assigned = parts;
    }

    @Override
    public List<PartReport> reports() {
        return assigned.stream().map(part -> new PartReport(part.id(), state.apply(part))).toList();
    }
}

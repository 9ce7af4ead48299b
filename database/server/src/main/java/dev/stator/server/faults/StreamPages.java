package dev.stator.server.faults;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.ToReadChanges;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.List;
import java.util.Optional;

/** Shortens or empties a page of a stream. The next iterator finds what is left out. */
record StreamPages(FaultScope scope, Failures failures, PartitionRequest.ReadChanges request) {

    Outcome<ToReadChanges> changed(Outcome<ToReadChanges> outcome) {
        return outcome instanceof Outcome.Served(ChangesRead page) && !page.changes().isEmpty()
                ? new Outcome.Served<>(emptied().or(() -> shortened(page)).orElse(page))
                : outcome;
    }

    /** The reader gets no further, so this counts as a failure in a row. */
    private Optional<ChangesRead> emptied() {
        // A withheld change keeps the reader from counting as caught up.
        return failures.draw(FaultKind.EMPTY_PAGE)
                .filter(draw -> failures.inject(draw, "The page was empty, before more records."))
                .map(_ -> new ChangesRead(List.of(), request.afterLsn(), 0, 1));
    }

    private Optional<ChangesRead> shortened(ChangesRead page) {
        Occasion.Draw draw = scope.draw(FaultKind.SHORT_PAGE).orElse(null);
        int all = page.changes().size();
        if (draw == null || all == 1) {
            return Optional.empty();
        }
        var kept = page.changes().subList(0, draw.random().nextInt(1, all));
        return draw.inject("The page ended after %d of %d records.".formatted(kept.size(), all))
                ? Optional.of(new ChangesRead(kept, kept.getLast().lsn(), page.missingToLsn()))
                : Optional.empty();
    }
}

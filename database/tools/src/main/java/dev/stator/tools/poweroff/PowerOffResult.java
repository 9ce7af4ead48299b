package dev.stator.tools.poweroff;

import java.util.Optional;

/**
 * What came of a run.
 *
 * @param cuts how often the power was cut
 * @param nodesCut the nodes that lost theirs, together
 * @param calls whose outcome was checked
 * @param undecided histories of items with too many possible orders for all to be tried
 * @param violation what is wrong; the run ends with the first one
 */
public record PowerOffResult(
        int cuts,
        int nodesCut,
        long calls,
        long undecided,
        Coverage coverage,
        Optional<String> violation) {}

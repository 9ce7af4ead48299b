package dev.stator.tools.poweroff;

import java.util.Optional;

/**
 * The result of a power-off test.
 *
 * @param cuts how often the power was cut
 * @param nodesCut the nodes that lost power, summed over all cuts
 * @param calls whose outcome was checked
 * @param undecided histories of items with too many possible orders for all to be tried
 * @param violation the first violation, which ends the run
 */
public record PowerOffResult(
        int cuts,
        int nodesCut,
        long calls,
        long undecided,
        Coverage coverage,
        Optional<String> violation) {}

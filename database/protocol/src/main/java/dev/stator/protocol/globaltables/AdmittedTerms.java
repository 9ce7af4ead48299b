package dev.stator.protocol.globaltables;

import java.util.List;

/**
 * The replicator terms from which a replica accepts a remote region's writes, from feature level 11
 * on.
 *
 * @param terms the terms that the region last reported
 * @param sites the sites from which it has called while it answered at its endpoint, the latest
 *     last
 * @param isConfirmed whether the last term was confirmed at the region's endpoint
 */
public record AdmittedTerms(
        List<ReplicaProgress.Term> terms, List<String> sites, boolean isConfirmed) {}

package dev.stator.protocol.globaltables;

import java.util.List;

/**
 * What a replica stores of the peer whose writes it takes, from feature level 11 on.
 *
 * @param terms those of the peer's replicator, as it last told them
 * @param sites from which the peer has called while it answered at its endpoint, the latest last
 * @param isConfirmed whether the last term was found at the peer's endpoint
 */
public record AdmittedTerms(
        List<ReplicaProgress.Term> terms, List<String> sites, boolean isConfirmed) {}

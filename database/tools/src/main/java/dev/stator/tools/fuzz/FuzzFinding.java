package dev.stator.tools.fuzz;

/**
 * What a server must not do.
 *
 * @param problem it did
 * @param request the request that made it
 */
public record FuzzFinding(long seed, long caseNumber, String problem, String request) {
    @Override
    public String toString() {
        return "case %d of seed %d: %s\nreplay: stator fuzz --seed %d --from %d --cases 1\n%s"
                .formatted(caseNumber, seed, problem, seed, caseNumber, request);
    }
}

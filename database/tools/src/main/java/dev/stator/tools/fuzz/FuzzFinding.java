package dev.stator.tools.fuzz;

/**
 * A server's misbehaviour in one case.
 *
 * @param problem what the server did
 * @param request the printable form of the request
 */
public record FuzzFinding(long seed, long caseNumber, String problem, String request) {
    @Override
    public String toString() {
        return "case %d of seed %d: %s\nreplay: stator fuzz --seed %d --from %d --cases 1\n%s"
                .formatted(caseNumber, seed, problem, seed, caseNumber, request);
    }
}

package dev.stator.api.catalogue;

/** Who has sent a request, to which region and when. The rules for tables need no more of it. */
public interface RequestContext {

    /** The account of the caller. */
    String accountId();

    Operation operation();

    /** The region that the caller speaks to, as ARNs name it. */
    String region();

    /** The wall clock at the arrival of the request, in milliseconds since 1970. */
    long arrivedAtMillis();
}

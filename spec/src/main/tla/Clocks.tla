------------------------------- MODULE Clocks -------------------------------
(* The rule for wrong clocks, for one group whose entries and watermarks are compacted at once.  *)
(* True time is every node's monotonic clock, and a wall clock is that time plus an error. Each  *)
(* Leader may lead at any step. No difference is tolerated, and a jump is remembered for ever.   *)
EXTENDS Integers, FiniteSets

CONSTANTS
    Node, Leader, Size, MaxTime, MaxWrites, MaxJumps,
    Follows,    \* whether leaders follow most clocks, as from feature level 11 on
    Together    \* whether all clocks jump at once, or only one is ever wrong at a time

VARIABLES
    now, error, jumps,
    observed,   \* each node's last knowledge of the others' errors
    last,       \* the error of each node's time when it last led
    interval,   \* each node's uncertain times
    writes,     \* each with its true time, and the time from which restores include it
    closed,
    refused,
    isOpen      \* whether a gap without an end follows the closed timestamp

vars == <<now, error, jumps, observed, last, interval, writes, closed, refused, isOpen>>

Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Between(x, y) == Min({x, y}) .. Max({x, y}) - 1
Hull(S) == IF S = {} THEN {} ELSE Min(S) .. Max(S)

Median(errors) ==
    CHOOSE e \in {errors[n] : n \in Node} :
        /\ 2 * Cardinality({n \in Node : errors[n] <= e}) > Cardinality(Node)
        /\ 2 * Cardinality({n \in Node : errors[n] >= e}) > Cardinality(Node)

Agreed(n) == Median([m \in Node |-> IF m = n THEN error[n] ELSE observed[n][m]])
Used(n) == IF Follows THEN Agreed(n) ELSE error[n]
ArchiverTime == now + Median(error)

Init ==
    /\ now = Size
    /\ error \in {e \in [Node -> {-Size, 0, Size}] :
                      Cardinality({n \in Node : e[n] # 0}) <= IF Together THEN 0 ELSE 1}
    /\ jumps = 0
    /\ observed = [n \in Node |-> error]
    /\ last = [n \in Node |-> Used(n)]
    /\ interval = [n \in Node |-> {}]
    /\ writes = {} /\ closed = now - 1 /\ refused = {} /\ isOpen = FALSE

Tick ==
    /\ now < MaxTime
    /\ now' = now + 1
    /\ UNCHANGED <<error, jumps, observed, last, interval, writes, closed, refused, isOpen>>

(* Clocks change less often than nodes compare them. *)
Jump(n, e) ==
    /\ jumps < MaxJumps /\ e # error[n]
    /\ \A m \in Node : observed[m] = error
    /\ IF Together THEN error' = [m \in Node |-> e] /\ 0 \in {e, error[n]}
                   ELSE error' = [error EXCEPT ![n] = e] /\ \A m \in Node \ {n} : error[m] = 0
    /\ jumps' = jumps + 1
    /\ UNCHANGED <<now, observed, last, interval, writes, closed, refused, isOpen>>

Compare(n) ==
    /\ observed[n] # error
    /\ observed' = [observed EXCEPT ![n] = error]
    /\ UNCHANGED <<now, error, jumps, last, interval, writes, closed, refused, isOpen>>

(* A clock that goes back may have been ahead for ever, unless it undoes a jump. *)
OfJumps(n) ==
    LET expected == now + last[n]
        shown == now + Used(n)
    IN IF shown >= expected THEN Hull(interval[n] \cup Between(expected, shown))
       ELSE IF Cardinality(interval[n]) = expected - shown THEN Hull(interval[n] \cup {expected - 1})
       ELSE 0 .. expected - 1

OfDispute(n) == Between(now + Used(n), now + Agreed(n))
Recorded(n) == OfJumps(n) \cup OfDispute(n)

Leads(n) == last' = [last EXCEPT ![n] = Used(n)] /\ interval' = [interval EXCEPT ![n] = OfJumps(n)]

Late(stamp) == stamp .. closed

Write(n) ==
    LET stamp == now + Used(n)
    IN /\ Cardinality(writes) < MaxWrites
       /\ Leads(n)
       /\ writes' = writes \cup {[writtenAt |-> now, effectiveAt |-> Max({stamp, closed + 1})]}
       /\ refused' = refused \cup Recorded(n) \cup Late(stamp)
       /\ isOpen' = (isOpen \/ stamp <= closed)
       /\ UNCHANGED <<now, error, jumps, observed, closed>>

IsAccepted(clock) == clock <= ArchiverTime
Corrected(clock) == {[w EXCEPT !.effectiveAt = Min({@, clock})] : w \in writes}

(* A watermark at or above the closed timestamp, or a confirmed one, ends the gaps. *)
Closes(n) ==
    LET clock == now + Used(n)
        open == IF isOpen THEN closed + 1 .. clock - 1 ELSE {}
    IN /\ closed' = clock - 1
       /\ writes' = Corrected(clock)
       /\ refused' = {t \in refused \cup Recorded(n) \cup open : t < clock}
       /\ isOpen' = FALSE

Watermark(n) ==
    LET clock == now + Used(n)
    IN /\ IsAccepted(clock)
       /\ Leads(n)
       /\ IF clock > closed
          THEN Closes(n)
          ELSE refused' = refused \cup Recorded(n) /\ UNCHANGED <<writes, closed, isOpen>>
       /\ UNCHANGED <<now, error, jumps, observed>>

Confirm(n) ==
    /\ closed >= ArchiverTime /\ \A m \in Node : error[m] = 0 /\ Used(m) = 0
    /\ Leads(n)
    /\ Closes(n)
    /\ UNCHANGED <<now, error, jumps, observed>>

Next ==
    \/ Tick
    \/ \E n \in Node : Compare(n) \/ \E e \in {-Size, 0, Size} : Jump(n, e)
    \/ \E n \in Leader : Write(n) \/ Watermark(n) \/ Confirm(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Restorable == {t \in 0 .. Min({closed, ArchiverTime - 1}) : t \notin refused}

(* If all clocks have jumped, this holds again once they are right and the leaders have          *)
(* reported.                                                                                     *)
RestoresHaveEarlierWrites ==
    (Together => \A n \in Node : error[n] = 0 /\ last[n] = 0) =>
        \A t \in Restorable : \A w \in writes : w.writtenAt <= t => w.effectiveAt <= t

OneWrongClockCostsNothing ==
    Follows /\ ~Together => refused = {} /\ \A w \in writes : w.effectiveAt = w.writtenAt

OneWrongClockNeedsNoCommand == ~Together => closed < now

-----------------------------------------------------------------------------
(* Mutations *)
RecordsNoJump(n) == {}
RecordsNoDispute(n) == {}
AcceptsFutureWatermarks(clock) == TRUE
CorrectsNoTimestamp(clock) == writes
FollowsTheLatestClock(n) == Max({error[n]} \cup {observed[n][m] : m \in Node \ {n}})
=============================================================================

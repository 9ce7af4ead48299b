----------------------------- MODULE Admitting -----------------------------
(* How region A distinguishes region B from copies of B. Each incarnation of B's replicator is a  *)
(* term. A term sends no write until A has admitted it, and A records the last history that it    *)
(* admitted. A restored copy does not continue that history and must raise the epoch, so that A's *)
(* pass returns its lost writes. A clone, which is a copy at another site, is not admitted.       *)
(*                                                                                                *)
(* The handshake (Introduce) may be lost, delayed or duplicated, and any call of A may fail.      *)
(* Assumptions: a copy starts its own term; a clone has other addresses; A is not restored; no    *)
(* write of a lost history arrives after the restore; and MayRestore.                             *)
EXTENDS Naturals, Sequences

CONSTANTS
    MaxTerms,
    MaxSaves,       \* in one term, apart from the one that raises the epoch
    MaxRestores

VARIABLES
    b,          \* what B stores: its history and epoch, and whether it has the one write
    term,       \* what B's current term knows: see NewTerm
    copy,       \* of b
    restores,   \* how often one was restored
    calls,      \* the Introduce of B that may yet arrive, any number of times
    a,          \* A's epoch, that of its last pass, the term that it last polled, and the write
    record,     \* A's record of B: the last term of a history, and the sites
    stalled,    \* a record that one of A's routers is about to store, and the one that it had read
    clone       \* the state of a clone: "refused", "admitted" or "written"

vars == <<b, term, copy, restores, calls, a, record, stalled, clone>>

None == [isNone |-> TRUE]
Max(x, y) == IF x > y THEN x ELSE y
Last(history) == history[Len(history)]
Has(history, id) == \E i \in DOMAIN history : history[i].id = id
Continues(history, seen) ==
    \E i \in DOMAIN history : history[i].id = seen.id /\ history[i].saves >= seen.saves

(* A term's handshake carries a saved history that ends with that term.                           *)
Handshake(history, hasRaised) == [history |-> history, site |-> "home", hasRaised |-> hasRaised]

CloneId == 0
CallsOfClones ==
    {[history |-> Append(c.history, [id |-> CloneId, saves |-> 1]), site |-> "elsewhere",
      hasRaised |-> hasRaised] : c \in calls, hasRaised \in BOOLEAN}

(* After a restore, a term passes through "notified" and "raised" between these two phases.       *)
NewTerm == [phase |-> "new", remoteEpoch |-> 0]
AdmittedTerm == [NewTerm EXCEPT !.phase = "admitted"]

Init ==
    /\ b = [history |-> <<[id |-> 1, saves |-> 1]>>, epoch |-> 0, hasWrite |-> FALSE]
    /\ term = AdmittedTerm
    /\ copy = None /\ restores = 0
    /\ calls = {Handshake(b.history, FALSE)}
    /\ a = [epoch |-> 0, passed |-> 0, polled |-> Last(b.history), hasWrite |-> FALSE]
    /\ record = [last |-> Last(b.history), sites |-> {"home"}]
    /\ stalled = None /\ clone = "refused"

------------------------------------------------------------------------------
(* Region B and its copies.                                                                       *)

Id == Last(b.history).id

Saved(next, hasRaised) == b' = next /\ calls' = calls \cup {Handshake(next.history, hasRaised)}
OneMoreSave == [b EXCEPT !.history[Len(b.history)].saves = @ + 1]

Begin(stored) ==
    /\ Id < MaxTerms /\ term' = NewTerm
    /\ Saved([stored EXCEPT !.history = Append(@, [id |-> Id + 1, saves |-> 1])], FALSE)
    /\ UNCHANGED <<a, record, stalled, clone>>

Restart == Begin(b) /\ UNCHANGED <<copy, restores>>

Save ==
    /\ Last(b.history).saves < MaxSaves /\ Saved(OneMoreSave, term.phase = "raised")
    /\ UNCHANGED <<term, copy, restores, a, record, stalled, clone>>

Raise ==
    /\ term.phase = "notified" /\ term' = [NewTerm EXCEPT !.phase = "raised"]
    /\ Saved([OneMoreSave EXCEPT !.epoch = Max(@, term.remoteEpoch) + 1], TRUE)
    /\ UNCHANGED <<copy, restores, a, record, stalled, clone>>

(* A cold copy is one after which its term does nothing more.                                     *)
Copy ==
    /\ copy = None /\ restores < MaxRestores /\ Id < MaxTerms
    /\ copy' = [stored |-> b, isExposed |-> FALSE, isOutdated |-> FALSE]
    /\ UNCHANGED <<b, term, restores, calls, a, record, stalled, clone>>

(* Assumed: if B has taken a write from A since the copy, or has sent one in the copy's own term, *)
(* then A has seen a later term or save. Otherwise only a verification finds the loss.            *)
MayRestore == copy.isExposed => copy.isOutdated
Exposed == IF copy = None THEN None ELSE [copy EXCEPT !.isExposed = TRUE]
Shown(history) ==
    IF copy # None /\ Continues(history, Last(copy.stored.history))
                   /\ ~Continues(copy.stored.history, Last(history))
    THEN [copy EXCEPT !.isOutdated = TRUE] ELSE copy

Restore ==
    /\ copy # None /\ MayRestore /\ Begin(copy.stored)
    /\ copy' = None /\ restores' = restores + 1

MaySend(isAdmitted) == isAdmitted

(* A client writes in B, and the write reaches A.                                                 *)
Send ==
    /\ MaySend(term.phase = "admitted") /\ ~a.hasWrite
    /\ b' = [b EXCEPT !.hasWrite = TRUE] /\ a' = [a EXCEPT !.hasWrite = TRUE]
    /\ copy' = IF copy # None /\ Last(copy.stored.history).id = Id THEN Exposed ELSE copy
    /\ UNCHANGED <<term, restores, calls, record, stalled, clone>>

SendFromClone ==
    /\ MaySend(clone = "admitted") /\ clone' = "written"
    /\ UNCHANGED <<b, term, copy, restores, calls, a, record, stalled>>

------------------------------------------------------------------------------
(* Region A.                                                                                      *)

(* The answer to a callback confirms only the term that runs there. An earlier one is late.       *)
IsConfirmed(c) == Last(c.history).id = Id
IsRecordedSite(c) == c.site \in record.sites
IsUnbroken(c) == Continues(c.history, record.last)

IsKnown(c) == Last(c.history).id = record.last.id
MayAdmit(c) ==
    \/ IsKnown(c)
    \/ IsConfirmed(c) /\ (IsUnbroken(c) \/ c.hasRaised)
    \/ IsUnbroken(c) /\ IsRecordedSite(c)       \* if the callback has failed

SavesAfter(c) == Max(record.last.saves, Last(c.history).saves)

Recorded(c) ==
    IF IsKnown(c) THEN [record EXCEPT !.last.saves = SavesAfter(c)]
    ELSE [last |-> Last(c.history), sites |-> record.sites \cup {c.site}]

(* The record is stored only if it is still the one that was read before the callback.            *)
MayStore(read, present) == read = present

Admit(c, next) ==
    /\ record' = next /\ copy' = Shown(c.history)
    /\ \/ UNCHANGED <<term, clone>>             \* the answer is lost
       \/ Last(c.history).id = Id /\ term' = AdmittedTerm /\ UNCHANGED clone
       \/ Last(c.history).id = CloneId /\ clone' = "admitted" /\ UNCHANGED term
    /\ UNCHANGED <<b, restores, calls, a>>

OnIntroduce(c) ==
    /\ MayAdmit(c) /\ Admit(c, Recorded(c))
    /\ stalled' = IF stalled # None /\ MayStore(stalled.read, record') THEN stalled ELSE None

Stall(c) ==
    /\ stalled = None /\ ~IsKnown(c) /\ MayAdmit(c)
    /\ stalled' = [call |-> c, read |-> record, next |-> Recorded(c)]
    /\ UNCHANGED <<b, term, copy, restores, calls, a, record, clone>>

Resume == stalled # None /\ Admit(stalled.call, stalled.next) /\ stalled' = None

ReportEpoch(c) ==
    /\ Last(c.history).id = Id /\ term.phase = "new" /\ ~MayAdmit(c)
    /\ term' = [phase |-> "notified", remoteEpoch |-> a.epoch]
    /\ UNCHANGED <<b, copy, restores, calls, a, record, stalled, clone>>

Poll ==
    /\ a' = [a EXCEPT !.polled = Last(b.history),
                      !.epoch = Max(@, b.epoch) + IF Continues(b.history, a.polled) THEN 0 ELSE 1]
    /\ copy' = Shown(b.history)
    /\ UNCHANGED <<b, term, restores, calls, record, stalled, clone>>

Pass ==
    /\ a.passed # a.epoch /\ a' = [a EXCEPT !.passed = a.epoch]
    /\ b' = [b EXCEPT !.hasWrite = a.hasWrite]
    /\ copy' = IF b' = b THEN copy ELSE Exposed
    /\ UNCHANGED <<term, restores, calls, record, stalled, clone>>

Next ==
    \/ Restart \/ Save \/ Raise \/ Copy \/ Restore \/ Send \/ SendFromClone \/ Resume \/ Poll \/ Pass
    \/ \E c \in calls \cup CallsOfClones : OnIntroduce(c) \/ Stall(c) \/ ReportEpoch(c)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
NoCopyWritesFromElsewhere == clone # "written"

(* B is admitted, and neither a poll nor a pass has anything left to do.                          *)
IsQuiescent ==
    /\ term.phase = "admitted" /\ Continues(b.history, a.polled)
    /\ a.passed = a.epoch /\ a.epoch >= b.epoch

LostWritesReturn == IsQuiescent /\ a.hasWrite => b.hasWrite

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* MaySend: any sender with the link's secret may write.                                          *)
SendsUnadmitted(isAdmitted) == TRUE

(* IsUnbroken: only A's polls notice a restore.                                                   *)
NoticesByPollsAlone(c) == TRUE

(* IsRecordedSite: while B cannot be reached, the history is enough.                              *)
AdmitsFromAnySite(c) == TRUE

(* MayAdmit: a late call of an earlier term is confirmed, and rolls the record back.              *)
RecordsAnEarlierTerm(c) ==
    \/ IsKnown(c)
    \/ Has(b.history, Last(c.history).id) /\ (Continues(b.history, record.last) \/ c.hasRaised)
    \/ IsUnbroken(c) /\ IsRecordedSite(c)

(* MayAdmit: a repeated call of an earlier term, which had raised the epoch, does the same.       *)
TrustsAnEarlierRaise(c) ==
    \/ IsKnown(c)
    \/ Has(b.history, Last(c.history).id) /\ (IsUnbroken(c) \/ c.hasRaised)
    \/ IsUnbroken(c) /\ IsRecordedSite(c)

(* SavesAfter: a late call lowers the number of saves.                                            *)
RecordsFewerSaves(c) == Last(c.history).saves

(* MayStore: a slow router rolls the record back.                                                 *)
StoresOverALaterRecord(read, present) == TRUE
=============================================================================

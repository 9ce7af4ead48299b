----------------------------- MODULE CatchingUp -----------------------------
(* When region B may report that it has caught up with region A, without comparing clocks. A poll *)
(* that B starts at time t returns A's number of saves. A watermark that A sets after a further   *)
(* save is later than t. Once A's cursors have passed such a watermark, B has everything that A   *)
(* had at t, unless B was restored.                                                               *)
(*                                                                                                *)
(* Polls may succeed while all calls with writes are lost. B is restored from cold copies; its    *)
(* admission is one step here (see module Admitting). Assumptions: A is not restored and forgets  *)
(* no term that it has seen; no write of a lost history arrives after the restore; and            *)
(* MayRestore.                                                                                    *)
EXTENDS Naturals

CONSTANTS
    OfA, OfB,       \* the writes that clients may make in each region
    MaxSaves, MaxTerms, MayTrim

VARIABLES
    held,       \* the writes that A has
    unsent,     \* A's own writes beyond its cursors
    watermark,  \* its last watermark: the saves before it, and the writes that the cursors must pass
    pass,       \* its pass: "none", "ordered" or "pushed"
    progress,   \* what it would save
    published,  \* what it has saved, which polls read
    recorded,   \* the last term of B that it has admitted
    b,          \* what B stores: its terms, epoch and writes, and those that it claims to have
    isAdmitted, \* B's current term
    sample,     \* an earlier poll of that term: the saves, and for history what A had at its start
    copy        \* of b

vars == <<held, unsent, watermark, pass, progress, published, recorded, b, isAdmitted, sample,
          copy>>
ofA == <<held, unsent, watermark, pass, progress, published>>
ofB == <<b, isAdmitted, sample, copy>>

None == [isNone |-> TRUE]
Max(x, y) == IF x > y THEN x ELSE y
Term == CHOOSE t \in b.terms : \A u \in b.terms : u <= t

Init ==
    /\ held = {} /\ unsent = {} /\ watermark = [saves |-> 0, awaited |-> {}] /\ pass = "none"
    /\ progress = [saves |-> 0, arrivedUpToSaves |-> 0, seenTerm |-> 1, epoch |-> 0, passed |-> 0]
    /\ published = progress /\ recorded = 1
    /\ b = [terms |-> {1}, epoch |-> 0, writes |-> {}, claimed |-> {}]
    /\ isAdmitted = TRUE /\ sample = None /\ copy = None

------------------------------------------------------------------------------
(* Region A.                                                                                      *)

Write(w) ==
    /\ w \in OfA \ held /\ held' = held \cup {w} /\ unsent' = unsent \cup {w}
    /\ UNCHANGED <<watermark, pass, progress, published, recorded, ofB>>

Deliver(writes) ==
    b' = [b EXCEPT !.writes = @ \cup writes] /\ UNCHANGED <<isAdmitted, sample, copy>>

MoveCursors(writes) == unsent' = unsent \ writes /\ watermark' = [watermark EXCEPT !.awaited = @ \ writes]

Send(w) ==
    /\ w \in unsent /\ Deliver({w}) /\ MoveCursors({w})
    /\ UNCHANGED <<held, pass, progress, published, recorded>>

Trim ==
    /\ MayTrim /\ unsent # {} /\ MoveCursors(unsent) /\ pass' = "ordered"
    /\ UNCHANGED <<held, progress, published, recorded, ofB>>

Push ==
    /\ pass = "ordered" /\ pass' = "pushed" /\ Deliver(held)
    /\ UNCHANGED <<held, unsent, watermark, progress, published, recorded>>

EndPass ==
    /\ pass = "pushed" /\ pass' = "none" /\ progress' = [progress EXCEPT !.passed = progress.epoch]
    /\ UNCHANGED <<held, unsent, watermark, published, recorded, ofB>>

SetWatermark ==
    /\ watermark.saves < progress.saves /\ progress.saves < MaxSaves
    /\ watermark' = [saves |-> progress.saves, awaited |-> unsent]
    /\ UNCHANGED <<held, unsent, pass, progress, published, recorded, ofB>>

MayAdvance == pass = "none"

NoteArrival ==
    /\ watermark.awaited = {} /\ MayAdvance
    /\ progress' = [progress EXCEPT !.arrivedUpToSaves = watermark.saves]
    /\ UNCHANGED <<held, unsent, watermark, pass, published, recorded, ofB>>

Save ==
    /\ progress.saves < MaxSaves /\ progress' = [progress EXCEPT !.saves = @ + 1]
    /\ published' = progress'
    /\ UNCHANGED <<held, unsent, watermark, pass, recorded, ofB>>

PollOfA ==
    LET isRestored == progress.seenTerm \notin b.terms
        epoch == Max(progress.epoch, b.epoch) + IF isRestored THEN 1 ELSE 0
    IN  /\ progress' = [progress EXCEPT !.seenTerm = Term, !.epoch = epoch,
                                        !.arrivedUpToSaves = IF isRestored THEN 0 ELSE @]
        /\ pass' = IF epoch = progress.epoch THEN pass ELSE "ordered"
        /\ UNCHANGED <<held, unsent, watermark, published, recorded, ofB>>

------------------------------------------------------------------------------
(* Region B.                                                                                      *)

Admit ==
    /\ ~isAdmitted /\ isAdmitted' = TRUE /\ recorded' = Term
    /\ b' = IF recorded \in b.terms THEN b ELSE [b EXCEPT !.epoch = Max(@, progress.epoch) + 1]
    /\ UNCHANGED <<ofA, sample, copy>>

(* A client writes in B, and the write reaches A.                                                 *)
WriteInB(w) ==
    /\ w \in OfB \ held /\ isAdmitted /\ held' = held \cup {w} /\ Deliver({w})
    /\ UNCHANGED <<unsent, watermark, pass, progress, published, recorded>>

Begin(stored) ==
    /\ Term < MaxTerms /\ b' = [stored EXCEPT !.terms = @ \cup {Term + 1}]
    /\ isAdmitted' = FALSE /\ sample' = None
    /\ UNCHANGED <<ofA, recorded>>

Copy == copy = None /\ Term + 1 < MaxTerms /\ copy' = b /\ Begin(b)

(* Assumed: if B has taken a write since the copy, A has seen a later term, by a poll or by its   *)
(* admission. Otherwise B's claim is false until a verification.                                  *)
MayRestore ==
    b.writes = copy.writes \/ {progress.seenTerm, recorded} \cap (b.terms \ copy.terms) # {}

Restore == copy # None /\ MayRestore /\ copy' = None /\ Begin(copy)

(* A poll whose start is earlier than its reading claims less.                                    *)
Sample ==
    /\ sample = None /\ held # {} /\ published.saves + 1 < MaxSaves
    /\ sample' = [saves |-> published.saves, before |-> held]
    /\ UNCHANGED <<ofA, recorded, b, isAdmitted, copy>>

HasArrived == published.arrivedUpToSaves > sample.saves
IsSeen == published.seenTerm = Term
HasPassed == published.passed = Max(published.epoch, b.epoch)
MayClaim == isAdmitted

Claim ==
    /\ sample # None /\ HasArrived /\ IsSeen /\ HasPassed /\ MayClaim
    /\ b' = [b EXCEPT !.claimed = @ \cup sample.before] /\ sample' = None
    /\ UNCHANGED <<ofA, recorded, isAdmitted, copy>>

Next ==
    \/ \E w \in OfA \cup OfB : Write(w) \/ Send(w) \/ WriteInB(w)
    \/ Trim \/ Push \/ EndPass \/ SetWatermark \/ NoteArrival \/ Save \/ PollOfA
    \/ Admit \/ Copy \/ Restore \/ Sample \/ Claim

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
(* B has all that A had when the poll began: A's writes, and those that B itself had lost.        *)
ClaimsAreTrue == b.claimed \subseteq b.writes

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* HasArrived: a link counts as working if its polls are answered.                                *)
TrustsAnsweredPolls == published.saves > sample.saves

(* HasArrived: a watermark with as many saves as the poll showed is taken for a later one.        *)
TrustsAWatermarkOfTheSameSave == published.arrivedUpToSaves >= sample.saves

(* IsSeen: what A reports of an earlier term counts.                                              *)
ClaimsForAnUnseenTerm == TRUE

(* HasPassed: the current epoch is the one that A shows.                                          *)
ClaimsInTheRemoteEpoch == published.passed = published.epoch

(* MayClaim: only A's polls notice a restore.                                                     *)
ClaimsUnadmitted == TRUE

(* MayAdvance: cursors that have skipped a trimmed stream pass watermarks.                        *)
AdvancesDuringAPass == TRUE

(* MayRestore: without the assumption.                                                            *)
RestoresUnseen == TRUE
=============================================================================

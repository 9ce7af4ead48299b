---------------------------- MODULE Transactions ----------------------------
(***************************************************************************)
(* Transactions over several items, after "Distributed Transactions at     *)
(* Scale in Amazon DynamoDB" (ATC'23): two phases, in the order of         *)
(* timestamps, without locks, without versions.                            *)
(*                                                                         *)
(* A coordinator notes a transaction in the ledger, gives it a timestamp   *)
(* of its own clock, and asks the partition of each item to prepare it. A  *)
(* prepared item carries the transaction's intent: nothing else writes it  *)
(* until the transaction is decided. The decision is one conditional write *)
(* of the ledger; then the partitions commit or cancel.                    *)
(*                                                                         *)
(*  - Coordinators are stateless. A crashed one takes no more steps. Any   *)
(*    other may continue from the ledger, even while the first is alive.   *)
(*    So steps do not name their coordinator.                              *)
(*  - Messages arrive late, often, in any order, or never: a Prepare at    *)
(*    any time after the transaction was begun, a Commit or Cancel at any  *)
(*    time after it was decided.                                           *)
(*  - Clocks do not matter: a timestamp is any number.                     *)
(*  - Each step of a partition is an entry of its log (module              *)
(*    Replication), so it is durable and applied once. The ledger is an    *)
(*    ordinary table.                                                      *)
(*                                                                         *)
(* Single-item writes bypass the coordinators, but are in the same         *)
(* timestamp order. Values do not matter here: an image is identified by   *)
(* its writer. Conditions are not modelled, so a prepare may be refused at *)
(* any time; the image that it was evaluated on is recorded.               *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Item,            \* numbers
    Partition(_),    \* of an item
    Transaction,     \* names of transactions of several items
    Action(_, _),    \* what a transaction does with an item: "PUT", "DELETE", "CHECK" or "NOTHING"
    SingleWrite,     \* names of writes of a single item
    SingleAction(_), \* "PUT" or "DELETE"
    Reader,          \* names of read transactions; each reads all items
    MaxTime          \* model bound: the latest timestamp

NONE == "NONE"     \* no transaction
ABSENT == "ABSENT" \* no image: there is no such item

Unread == [image |-> ABSENT, version |-> 0, read |-> FALSE]

ASSUME {NONE, ABSENT} \cap (Transaction \cup SingleWrite) = {}

Max(a, b) == IF a > b THEN a ELSE b

ItemsOf(t) == {i \in Item : Action(t, i) # "NOTHING"}

VARIABLES
    \* ---- partitions
    image,      \* by item: its last writer, or ABSENT
    timestamp,  \* by item: of the last write, or of the last transaction that checked it
    intent,     \* by item: the transaction that has prepared it, or NONE
    maxDelete,  \* by partition: the latest timestamp of an operation that left no item
    highest,    \* by partition: no item has a later timestamp
    \* ---- the ledger
    ledger,     \* by transaction: NONE, "BEGUN", "COMMITTED" or "CANCELED"
    stamp,      \* by transaction: its timestamp
    finished,   \* transactions of which nothing is left to do, and whose clients were answered: the
                \* state FINISHED, or no record any more
    \* ---- answers
    prepared,   \* <<t, i>>: the item's partition reported that it has prepared; until t is decided
    reads,      \* by reader: [stage, first, second]: what each round has read of each item
    \* ---- for the properties
    seen,       \* by transaction and item: the image that it was evaluated on, while it is prepared
    history     \* by item: what took effect on it, in order: [by, time, seen, result]

items == <<image, timestamp, intent, maxDelete, highest>>
vars == <<items, ledger, stamp, finished, prepared, reads, seen, history>>

Init ==
    /\ image = [i \in Item |-> ABSENT]
    /\ timestamp = [i \in Item |-> 0]
    /\ intent = [i \in Item |-> NONE]
    /\ maxDelete = [p \in {Partition(i) : i \in Item} |-> 0]
    /\ highest = [p \in {Partition(i) : i \in Item} |-> 0]
    /\ ledger = [t \in Transaction |-> NONE]
    /\ stamp = [t \in Transaction |-> 0]
    /\ finished = {}
    /\ prepared = {}
    /\ reads = [r \in Reader |-> [stage |-> "FIRST", first |-> [i \in Item |-> Unread],
                                  second |-> [i \in Item |-> Unread]]]
    /\ seen = [t \in Transaction |-> [i \in Item |-> ABSENT]]
    /\ history = [i \in Item |-> <<>>]

(***************************************************************************)
(* Partitions.                                                             *)
(***************************************************************************)
(* The lower bound for later writes: the item's timestamp or, without an item, the partition's   *)
(* latest delete.                                                                                *)
Floor(i) == IF image[i] = ABSENT THEN maxDelete[Partition(i)] ELSE timestamp[i]

(* An item that was only checked gets the transaction's timestamp as well: nothing may take      *)
(* effect before the check any more.                                                             *)
MovesTime(action) == TRUE

(* An operation that leaves no item raises maxDelete, since no item can keep its timestamp.      *)
MaxDeleteAfter(i, action, time) == Max(maxDelete[Partition(i)], time)

(* An operation that leaves an item raises the partition's highest timestamp.                    *)
RaisesHighest(by) == TRUE

(* The action of `by' takes effect on the item at the given timestamp.                           *)
TakesEffect(i, by, action, time, evaluatedOn) ==
    LET result == CASE action = "PUT" -> by
                    [] action = "DELETE" -> ABSENT
                    [] action = "CHECK" -> image[i]
    IN  /\ image' = [image EXCEPT ![i] = result]
        /\ timestamp' = IF result = ABSENT THEN [timestamp EXCEPT ![i] = 0]
                        ELSE IF MovesTime(action) THEN [timestamp EXCEPT ![i] = time]
                        ELSE timestamp
        /\ maxDelete' = IF result = ABSENT
                        THEN [maxDelete EXCEPT ![Partition(i)] = MaxDeleteAfter(i, action, time)]
                        ELSE maxDelete
        /\ highest' = IF result # ABSENT /\ RaisesHighest(by)
                      THEN [highest EXCEPT ![Partition(i)] = Max(@, time)]
                      ELSE highest
        /\ history' = [history EXCEPT ![i] = Append(@,
               [by |-> by, time |-> time, seen |-> evaluatedOn, result |-> result])]

IsFree(i) == intent[i] = NONE

IsLater(t, i) == stamp[t] > Floor(i)

(* A Prepare arrives, perhaps long after the transaction has ended. An intent may exist without  *)
(* an item. A refusal needs no step: a coordinator may cancel at any time.                       *)
OnPrepare(t, i) ==
    /\ ledger[t] # NONE
    /\ IsFree(i)
    /\ IsLater(t, i)
    /\ intent' = [intent EXCEPT ![i] = t]
    /\ seen' = [seen EXCEPT ![t][i] = image[i]]
    /\ prepared' = IF ledger[t] = "BEGUN" THEN prepared \cup {<<t, i>>} ELSE prepared
    /\ UNCHANGED <<image, timestamp, maxDelete, highest, ledger, stamp, finished, reads, history>>

(* Whether the item still has the transaction's intent. A duplicate Commit or Cancel finds none  *)
(* and does nothing; its answer counts like the first.                                           *)
HasIntent(t, i) == intent[i] = t

OnCommit(t, i) ==
    /\ ledger[t] = "COMMITTED"
    /\ HasIntent(t, i)
    /\ TakesEffect(i, t, Action(t, i), stamp[t], seen[t][i])
    /\ intent' = [intent EXCEPT ![i] = IF @ = t THEN NONE ELSE @]
    /\ seen' = [seen EXCEPT ![t][i] = ABSENT]
    /\ UNCHANGED <<ledger, stamp, finished, prepared, reads>>

(* A finished transaction's intent comes from a late Prepare, and is canceled too. A transaction *)
(* that is no longer in the ledger counts as canceled.                                           *)
MayCancel(t) == ledger[t] = "CANCELED" \/ t \in finished

OnCancel(t, i) ==
    /\ MayCancel(t)
    /\ intent[i] = t
    /\ intent' = [intent EXCEPT ![i] = NONE]
    /\ seen' = [seen EXCEPT ![t][i] = ABSENT]
    /\ UNCHANGED <<image, timestamp, maxDelete, highest>>
    /\ UNCHANGED <<ledger, stamp, finished, prepared, reads, history>>

(* A single-item write is refused if the item has an intent, and gets a timestamp above all      *)
(* earlier ones. A leader that has read the item uses its timestamp, and logs no delete of a     *)
(* missing item. A blind write uses the partition's highest timestamp.                           *)
MayPass(i) == intent[i] = NONE

Earliest(i) == 1 + Max(timestamp[i], maxDelete[Partition(i)])

EarliestUnread(i) == 1 + Max(highest[Partition(i)], maxDelete[Partition(i)])

Write(w, i, time) ==
    /\ \A j \in Item : \A n \in 1..Len(history[j]) : history[j][n].by # w
    /\ MayPass(i)
    /\ \/ /\ SingleAction(w) = "DELETE" => image[i] # ABSENT
          /\ time >= Earliest(i)
       \/ time >= EarliestUnread(i)
    /\ TakesEffect(i, w, SingleAction(w), time, image[i])
    /\ UNCHANGED <<intent, ledger, stamp, finished, prepared, reads, seen>>

(***************************************************************************)
(* Coordinators.                                                           *)
(***************************************************************************)
Begin(t, time) ==
    /\ ledger[t] = NONE
    /\ ledger' = [ledger EXCEPT ![t] = "BEGUN"]
    /\ stamp' = [stamp EXCEPT ![t] = time]
    /\ UNCHANGED <<items, finished, prepared, reads, seen, history>>

(* The commit point: a write of the ledger, on condition that the transaction is undecided.      *)
MayDecide(t) == ledger[t] = "BEGUN"

ArePrepared(t) == \A i \in ItemsOf(t) : <<t, i>> \in prepared

Decide(t, outcome) ==
    /\ MayDecide(t)
    /\ ledger' = [ledger EXCEPT ![t] = outcome]
    /\ prepared' = {p \in prepared : p[1] # t}
    /\ UNCHANGED <<items, stamp, finished, reads, seen, history>>

DecideCommit(t) == ArePrepared(t) /\ Decide(t, "COMMITTED")

(* A prepare was refused or timed out, or another coordinator found the transaction in the       *)
(* ledger or was notified of an old intent.                                                      *)
DecideCancel(t) == Decide(t, "CANCELED")

(* The client is answered once all partitions have confirmed the commit. After a cancellation it *)
(* may be answered earlier: nothing has taken effect, and a late Prepare could recreate an       *)
(* intent anyway.                                                                                *)
IsDoneEverywhere(t) == ledger[t] = "CANCELED" \/ \A i \in ItemsOf(t) : intent[i] # t

Finish(t) ==
    /\ ledger[t] \in {"COMMITTED", "CANCELED"}
    /\ t \notin finished
    /\ IsDoneEverywhere(t)
    /\ finished' = finished \cup {t}
    /\ UNCHANGED <<items, ledger, stamp, prepared, reads, seen, history>>

(***************************************************************************)
(* Read transactions: two rounds without a write. A single read is         *)
(* answered always, with the image; it needs no step here.                 *)
(***************************************************************************)
(* What a reader compares: the timestamp of the item, or where there is none, of deletes.        *)
Version(i) == Floor(i)

Found(i) == [image |-> image[i], version |-> Version(i), read |-> TRUE]

(* Both rounds read only items without an intent.                                                *)
MayRead(i) == intent[i] = NONE

ReadFirst(r, i) ==
    /\ reads[r].stage = "FIRST"
    /\ reads[r].first[i] = Unread
    /\ MayRead(i)
    /\ reads' = [reads EXCEPT ![r].first[i] = Found(i)]
    /\ UNCHANGED <<items, ledger, stamp, finished, prepared, seen, history>>

ReadAgain(r) ==
    /\ reads[r].stage = "FIRST"
    /\ \A i \in Item : reads[r].first[i] # Unread
    /\ reads' = [reads EXCEPT ![r].stage = "SECOND"]
    /\ UNCHANGED <<items, ledger, stamp, finished, prepared, seen, history>>

IsUnchanged(r, i) ==
    /\ Version(i) = reads[r].first[i].version
    /\ (image[i] = ABSENT) = (reads[r].first[i].image = ABSENT)

ReadSecond(r, i) ==
    /\ reads[r].stage = "SECOND"
    /\ reads[r].second[i] = Unread
    /\ MayRead(i)
    /\ IsUnchanged(r, i)
    /\ reads' = [reads EXCEPT ![r].second[i] = Found(i)]
    /\ UNCHANGED <<items, ledger, stamp, finished, prepared, seen, history>>

(***************************************************************************)
(* The behaviour.                                                          *)
(***************************************************************************)
Next ==
    \/ \E t \in Transaction :
         \/ \E time \in 1..MaxTime : Begin(t, time)
         \/ DecideCommit(t)
         \/ DecideCancel(t)
         \/ Finish(t)
         \/ \E i \in ItemsOf(t) : OnPrepare(t, i) \/ OnCommit(t, i) \/ OnCancel(t, i)
    \/ \E w \in SingleWrite, i \in Item, time \in 1..MaxTime : Write(w, i, time)
    \/ \E r \in Reader : ReadAgain(r) \/ \E i \in Item : ReadFirst(r, i) \/ ReadSecond(r, i)

Spec == Init /\ [][Next]_vars

(* Recovery resolves intents and the ledger's unfinished transactions.                           *)
Resolve(t, i) == OnCommit(t, i) \/ OnCancel(t, i)

FairSpec ==
    /\ Spec
    /\ \A t \in Transaction :
         /\ WF_vars(DecideCancel(t))
         /\ WF_vars(Finish(t))
         /\ \A i \in Item : WF_vars(Resolve(t, i))

(***************************************************************************)
(* Properties.                                                             *)
(***************************************************************************)
TypeOK ==
    /\ \A i \in Item :
         /\ image[i] \in Transaction \cup SingleWrite \cup {ABSENT}
         /\ intent[i] \in Transaction \cup {NONE}
         /\ intent[i] # NONE => i \in ItemsOf(intent[i])
    /\ \A t \in Transaction : stamp[t] \in 0..MaxTime

(* Run serially in timestamp order, every operation that took effect would see the image that it *)
(* was evaluated on.                                                                             *)
Serializability ==
    \A i \in Item : \A n \in 1..Len(history[i]) :
        /\ n > 1 => history[i][n].time > history[i][n - 1].time
        /\ history[i][n].seen = IF n = 1 THEN ABSENT ELSE history[i][n - 1].result

Effects(t, i) == {n \in 1..Len(history[i]) : history[i][n].by = t}
TookEffect(t) == {i \in Item : Effects(t, i) # {}}

(* A transaction takes effect exactly once on all of its items, or on none.                      *)
Atomicity ==
    \A t \in Transaction :
        /\ \A i \in Item : Cardinality(Effects(t, i)) <= 1
        /\ TookEffect(t) # {} =>
             \A i \in ItemsOf(t) \ TookEffect(t) : intent[i] = t /\ ledger[t] = "COMMITTED"

(* A transaction reported as committed has taken effect; one reported as canceled never will.    *)
NoAcknowledgedTransactionLost ==
    \A t \in finished :
        /\ ledger[t] = "COMMITTED" => TookEffect(t) = ItemsOf(t)
        /\ ledger[t] = "CANCELED" => TookEffect(t) = {}

HasRead(r) == \A i \in Item : reads[r].second[i] # Unread

Shows(i, n, found) == found = IF n = 0 THEN ABSENT ELSE history[i][n].result

(* The reader sees a consistent cut: each item's history has a point with the image that was     *)
(* read, and the operations before these points are closed under precedence.                     *)
Before(S) == S \cup {x \in Transaction \cup SingleWrite : \E i \in Item :
    \E n, m \in 1..Len(history[i]) : n < m /\ history[i][n].by = x /\ history[i][m].by \in S}

IsClosed(point) ==
    LET before == UNION {{history[i][n].by : n \in 1..point[i]} : i \in Item}
        needed == Before(Before(Before(before)))
    IN  \A i \in Item : \A n \in 1..Len(history[i]) :
            history[i][n].by \in needed => n <= point[i]

ReadsAreSerializable ==
    \A r \in Reader : HasRead(r) =>
        \E point \in [Item -> 0..Cardinality(Transaction \cup SingleWrite)] :
            /\ \A i \in Item :
                 /\ point[i] <= Len(history[i])
                 /\ Shows(i, point[i], reads[r].second[i].image)
            /\ IsClosed(point)

(* No item stays prepared.                                                                       *)
NothingStaysPrepared == \A i \in Item : []<>(intent[i] = NONE)

(* Every transaction that begins is eventually answered.                                         *)
EveryTransactionEnds == \A t \in Transaction : ledger[t] = "BEGUN" ~> t \in finished
=============================================================================

-------------------------- MODULE ReplicationModel --------------------------
(* The root of the models of Replication: definitions that a .cfg file cannot express.           *)
EXTENDS Replication, Owners

(* Replaces Restart, in models that do not need it.                                              *)
Never(r) == FALSE

(* Replaces Init. 1 has proposed two entries, and it and 3 have flushed and truncated the first. *)
(* 2 holds that one, and does not know that it is committed.                                     *)
SecondMissedTheCommit ==
    LET logs == <<<<1, 1>>, <<1>>, <<1, 1>>>>
        truncatedTo == <<1, 0, 1>>
    IN  /\ promised = [r \in Replica |-> 1]
        /\ log = logs
        /\ base = truncatedTo
        /\ committed = truncatedTo
        /\ held = [r \in Replica |-> Len(logs[r])]
        /\ disk = [r \in Replica |-> [promised |-> 1, log |-> logs[r], base |-> truncatedTo[r]]]
        /\ unsynced = [r \in Replica |-> <<>>]
        /\ flushed = truncatedTo
        /\ election = [r \in Replica |-> NoElection]
        /\ leads = <<1, NONE, NONE>>
        /\ holds = [r \in Replica |-> {}]
        /\ prepared = {1}
        /\ promises = {}
        /\ proposed = <<logs[1], <<>>>>
        /\ announced = <<1, 0>>
        /\ truncateLsns = <<1, 0>>
        /\ accepted = [r \in Replica |-> <<Len(logs[r]), 0>>]
        /\ acknowledged = {<<1, 1>>}
=============================================================================

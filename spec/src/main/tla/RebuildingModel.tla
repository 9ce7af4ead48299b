--------------------------- MODULE RebuildingModel ---------------------------
(* The root of the models of Rebuilding, and its mutations: deliberate bugs, each replacing one  *)
(* definition.                                                                                   *)
EXTENDS Rebuilding, Owners

(* VotesWithoutItsLog: a member continues as if its log had always been empty.                   *)
VotesAtOnce == TRUE

(* MayAdmit: the leader needs no confirmation.                                                   *)
AdmitsWithoutAsking(l, c) == TRUE

(* MayAdmit: a quorum of the others has confirmed. With three members that is all of them; with  *)
(* five a candidate may be missing that has the promise given before the disk was lost.          *)
AdmitsByQuorum(l, c) == 2 * Cardinality(HaveConfirmed(l, c)) > Cardinality(Replica \ {c})

(* Replaces Init with a state that this mutation reaches after some steps: 1 leads five members  *)
(* in the first ballot; 5 has promised the second ballot to candidate 2, and lost its disk.      *)
SecondElectionInFlight ==
    /\ incarnation = [r \in Replica |-> IF r = 5 THEN 2 ELSE 1]
    /\ votes = [r \in Replica |-> r # 5]
    /\ promised = [r \in Replica |-> IF r = 5 THEN NONE ELSE IF r = 2 THEN 2 ELSE 1]
    /\ disk = promised
    /\ log = [r \in Replica |-> IF r = 1 THEN <<1>> ELSE <<>>]
    /\ leads = [r \in Replica |-> IF r = 1 THEN 1 ELSE NONE]
    /\ committed = [r \in Replica |-> 0]
    /\ holds = [r \in Replica |-> {}]
    /\ prepared = {<<1, 1>>, <<2, 1>>}
    /\ promises = {<<r, 1, <<>>, 1>> : r \in {1, 3, 4}} \cup {<<r, 2, <<>>, 1>> : r \in {2, 5}}
    /\ proposed = [b \in Ballot |-> IF b = 1 THEN <<1>> ELSE <<>>]
    /\ accepted = [r \in Replica |-> [b \in Ballot |-> IF r = 1 /\ b = 1 THEN 1 ELSE 0]]
    /\ confirmed = {}
    /\ admits = {}
    /\ chosen = <<>>

(* IncarnationsAsking: what was confirmed before the request counts as well.                     *)
CountsEarlierConfirmations(c) == {incarnation[c], incarnation[c] + 1}

(* EndOfRebuild: the leader names what is committed.                                             *)
RebuildsWhatIsCommitted(l) == committed[l]

(* IsRebuilt: a member votes as soon as it is admitted, whatever it holds.                       *)
VotesDuringRebuild(lsn, needed) == TRUE

(* IsForThisIncarnation: a member accepts an admission that was sent to an earlier incarnation.  *)
TakesLateAdmissions(c, asked) == TRUE

(* IncarnationAnswered: a promise goes to whatever incarnation the candidate is in by now.       *)
AnswersTheLatestIncarnation(c, asking) == incarnation[c]
=============================================================================

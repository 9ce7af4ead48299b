---------------------------- MODULE LeasesModel ----------------------------
(* The root of the models of Leases: definitions that a .cfg file cannot express.                *)
EXTENDS Leases

(* Replaces Resign, in models that do not need it.                                               *)
Never(l) == FALSE

(* Replaces Init, to shorten the search: 1 was elected by itself and 2.                          *)
Elected(inc, acceptedsSent, counted) ==
    /\ promised = [n \in Node |-> IF n = 3 THEN NONE ELSE 1]
    /\ promisedBy = [b \in Ballot |-> IF b = 1 THEN {1, 2} ELSE {}]
    /\ leads = [n \in Node |-> IF n = 1 THEN 1 ELSE NONE]
    /\ ledBy = [b \in Ballot |-> IF b = 1 THEN 1 ELSE 0]
    /\ steppedDown = {}
    /\ accepteds = acceptedsSent
    /\ leaseTo = [n \in Node |-> IF n = 2 THEN counted ELSE [ballot |-> NONE, inc |-> 0]]
    /\ incarnation = [n \in Node |-> IF n = 2 THEN inc ELSE 1]
    /\ restartWait = [n \in Node |-> 0]
    /\ withdrawnIncarnation = [l \in Node |-> [m \in Node |-> 0]]
    /\ leaseLeft = [l \in Links |-> 0]
    /\ grantedLeft = [l \in Links |-> 0]
    /\ nextAnswer = [l \in Links |-> FirstAnswer(inc)]
    /\ withdrawn = [l \in Links |-> [b \in Ballot |-> NOT_WITHDRAWN]]
    /\ answers = {}

FirstLeads ==
    /\ Elected(1, {}, [ballot |-> NONE, inc |-> 0])
    /\ leaseIncarnation = [l \in Node |-> [m \in Node |-> 0]]
    /\ peerIncarnation = [n \in Node |-> [m \in Node |-> 0]]
    /\ sent = [l \in Links |-> [s \in 1..MaxSequence |-> 0]]
    /\ lastSequence = [l \in Links |-> 0]
    /\ lastAnswerSeen = [l \in Links |-> 0]
    /\ heartbeats = {}

(* In addition, the second incarnation of 2 added the group to its lease long ago, and 1 has     *)
(* received only the Accepted from it. A heartbeat that acknowledges the first incarnation's     *)
(* answer is still in flight.                                                                    *)
LateHeartbeatInFlight ==
    /\ Elected(2, {<<2, 1, 2>>}, [ballot |-> 1, inc |-> 1])
    /\ leaseIncarnation = [l \in Node |-> [m \in Node |-> IF l = 1 /\ m = 2 THEN 2 ELSE 0]]
    /\ peerIncarnation = [n \in Node |-> [m \in Node |-> IF {n, m} = {1, 2} THEN 1 ELSE 0]]
    /\ sent = [l \in Links |-> [s \in 1..MaxSequence |-> IF s <= 2 THEN LeaseTicks ELSE 0]]
    /\ lastSequence = [l \in Links |-> 2]
    /\ lastAnswerSeen = [l \in Links |-> FirstAnswer(1)]
    /\ heartbeats = {[link |-> <<1, 2>>, inc |-> 1, sequence |-> 2,
                      lastAnswerSeen |-> FirstAnswer(1)]}

FirstAndThird(b) == IF b = 1 THEN 1 ELSE 3
FirstToSecond == {<<1, 2>>}
BothToSecond == {<<1, 2>>, <<3, 2>>}
=============================================================================

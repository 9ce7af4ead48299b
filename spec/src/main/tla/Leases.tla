------------------------------- MODULE Leases -------------------------------
(***************************************************************************)
(* The leases of Stator, with clocks: why, whenever a leader of module     *)
(* Replication relies on the grant of a follower, that follower is bound.  *)
(*                                                                         *)
(* Heartbeats run between pairs of nodes, for all groups together.  An     *)
(* answer to one is the answerer's word that for a lease, on its clock, no *)
(* group that it counts in promises a ballot of anybody else.  A replica   *)
(* counts its group in with an Accepted that says so, for one ballot, and  *)
(* out by a promise; every answer names what was counted out until the     *)
(* leader has seen it.  A node that restarts has forgotten what it granted *)
(* and is silent for one lease.                                            *)
(*                                                                         *)
(* Clocks of two machines are never compared.  In one step of real time    *)
(* (Tick) each clock goes on by a number of ticks between Slow and Fast,   *)
(* another one each time.  A grant binds for LeaseTicks of the granter's   *)
(* clock; the leader relies on it for LeaderLeaseTicks of its own, counted *)
(* from the moment when it sent the heartbeat.                             *)
(*                                                                         *)
(* There is one group here.  Its log is left out: a leader is elected by   *)
(* the promises of a quorum, and an Accept says no more than its ballot.   *)
(* Promises are durable when they are made: one that is forgotten by a     *)
(* crash was never sent.  Messages once sent stay: they may arrive late,   *)
(* in any order, often, or never.                                          *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Node,           \* numbers; every node has a member of the group
    Ballot,         \* 1..n
    Owner(_),       \* who owns a ballot
    Links,          \* pairs <<l, m>>: l sends heartbeats to m
    LeaseTicks,     \* how long a grant binds its granter
    Slow, Fast,     \* the fewest and the most ticks of a clock in one step of real time
    MaxSequence,    \* bound of the model: heartbeats of one run over one link
    MaxAnswers,     \* bound of the model: answers of one run over one link
    MaxIncarnation, \* bound of the model: runs of one node
    Restarting      \* bound of the model: nodes that restart

NONE == 0
NOT_WITHDRAWN == 0
NOT_SENT == 1 \* withdrawn, and no answer has named it; numbers of answers are above

Max(a, b) == IF a > b THEN a ELSE b
Less(a, b) == IF a > b THEN a - b ELSE 0
Quorum == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}

(* Timing.leaderLeaseNanos: with rates within 1 - d and 1 + d, lease * (1 - d) / (1 + d).        *)
LeaderLeaseTicks == (LeaseTicks * Slow) \div Fast

VARIABLES
    incarnation,          \* the present run of each node
    restartWait,          \* ticks for which a node that restarted promises and counts in nothing
    promised,             \* on disk
    promisedBy,           \* by ballot: who has sent a Promise
    \* ---- leaders
    leads,                \* the ballot in which a node leads, or NONE
    ledBy,                \* by ballot: the run of its owner that leads or led in it; 0 where none did
    steppedDown,          \* ballots whose leader has said that it leads no more
    leaseIncarnation,     \* Progress.grantIncarnation, by leader and follower
    withdrawnIncarnation, \* Progress.withdrawnIncarnation, by leader and follower
    \* ---- followers
    leaseTo,              \* [ballot, run]: the group counts into the grant to the ballot's owner
    \* ---- PeerLink: what the first node keeps of the second one
    peerIncarnation,      \* the latest run heard of
    sent,                 \* by sequence: ticks since the heartbeat was sent; counted up to the lease
    lastSequence,         \* of the heartbeats sent
    lastAnswerSeen,       \* the highest number of an answer that was processed
    leaseLeft,            \* ticks for which the grant that this node holds can be relied upon
    grantedLeft,          \* ticks for which the grant that this node gave binds it
    nextAnswer,           \* the number of the next answer
    withdrawn,            \* by ballot: the number of the answer that first named it
    \* ---- messages
    accepteds,            \* <<from, ballot, grantIncarnation>>
    heartbeats,
    answers

group == <<promised, promisedBy, leads, ledBy, steppedDown, leaseIncarnation, withdrawnIncarnation, leaseTo, accepteds>>
links == <<peerIncarnation, sent, lastSequence, lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer, withdrawn,
           heartbeats, answers>>
vars == <<incarnation, restartWait, group, links>>

(* Answers of a run are numbered above those of all earlier ones.                                *)
FirstAnswer(inc) == NOT_SENT + (inc - 1) * MaxAnswers + 1

RestartWaitTicks == LeaseTicks

Init ==
    /\ incarnation = [n \in Node |-> 1]
    /\ restartWait = [n \in Node |-> 0]
    /\ promised = [n \in Node |-> NONE]
    /\ promisedBy = [b \in Ballot |-> {}]
    /\ leads = [n \in Node |-> NONE]
    /\ ledBy = [b \in Ballot |-> 0]
    /\ steppedDown = {}
    /\ leaseIncarnation = [l \in Node |-> [m \in Node |-> 0]]
    /\ withdrawnIncarnation = [l \in Node |-> [m \in Node |-> 0]]
    /\ leaseTo = [n \in Node |-> [ballot |-> NONE, inc |-> 0]]
    /\ peerIncarnation = [n \in Node |-> [m \in Node |-> 0]]
    /\ sent = [l \in Links |-> [s \in 1..MaxSequence |-> 0]]
    /\ lastSequence = [l \in Links |-> 0]
    /\ lastAnswerSeen = [l \in Links |-> 0]
    /\ leaseLeft = [l \in Links |-> 0]
    /\ grantedLeft = [l \in Links |-> 0]
    /\ nextAnswer = [l \in Links |-> FirstAnswer(1)]
    /\ withdrawn = [l \in Links |-> [b \in Ballot |-> NOT_WITHDRAWN]]
    /\ accepteds = {}
    /\ heartbeats = {}
    /\ answers = {}

(***************************************************************************)
(* Time, and the end of a run.                                             *)
(***************************************************************************)
Tick ==
    \E rate \in [Node -> Slow..Fast] :
        /\ restartWait' = [n \in Node |-> Less(restartWait[n], rate[n])]
        /\ leaseLeft' = [l \in Links |-> Less(leaseLeft[l], rate[l[1]])]
        /\ grantedLeft' = [l \in Links |-> Less(grantedLeft[l], rate[l[2]])]
        /\ sent' = [l \in Links |-> [s \in 1..MaxSequence |->
               IF s > lastSequence[l] THEN 0
               ELSE IF sent[l][s] + rate[l[1]] > LeaseTicks THEN LeaseTicks
               ELSE sent[l][s] + rate[l[1]]]]
        /\ UNCHANGED <<incarnation, group, peerIncarnation, lastSequence, lastAnswerSeen, nextAnswer,
                       withdrawn, heartbeats, answers>>

Restart(n) ==
    /\ n \in Restarting
    /\ incarnation[n] < MaxIncarnation
    /\ incarnation' = [incarnation EXCEPT ![n] = @ + 1]
    /\ restartWait' = [restartWait EXCEPT ![n] = RestartWaitTicks]
    /\ leads' = [leads EXCEPT ![n] = NONE]
    /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![n] = [m \in Node |-> 0]]
    /\ withdrawnIncarnation' = [withdrawnIncarnation EXCEPT ![n] = [m \in Node |-> 0]]
    /\ leaseTo' = [leaseTo EXCEPT ![n] = [ballot |-> NONE, inc |-> 0]]
    /\ peerIncarnation' = [peerIncarnation EXCEPT ![n] = [m \in Node |-> 0]]
    /\ sent' = [l \in Links |-> IF l[1] = n THEN [s \in 1..MaxSequence |-> 0] ELSE sent[l]]
    /\ lastSequence' = [l \in Links |-> IF l[1] = n THEN 0 ELSE lastSequence[l]]
    /\ lastAnswerSeen' = [l \in Links |-> IF l[1] = n THEN 0 ELSE lastAnswerSeen[l]]
    /\ leaseLeft' = [l \in Links |-> IF l[1] = n THEN 0 ELSE leaseLeft[l]]
    /\ grantedLeft' = [l \in Links |-> IF l[2] = n THEN 0 ELSE grantedLeft[l]]
    /\ nextAnswer' = [l \in Links |->
           IF l[2] = n THEN FirstAnswer(incarnation[n] + 1) ELSE nextAnswer[l]]
    /\ withdrawn' = [l \in Links |->
           IF l[2] = n THEN [b \in Ballot |-> NOT_WITHDRAWN] ELSE withdrawn[l]]
    /\ UNCHANGED <<promised, promisedBy, ledBy, steppedDown, accepteds, heartbeats, answers>>

(***************************************************************************)
(* Heartbeats.                                                             *)
(***************************************************************************)
(* PeerLink.hear: the words of an earlier run count no more.  With the first word of a later run *)
(* the lease that the earlier one granted is void, and none of its answers has been seen.        *)
IsCurrent(n, peer, inc) == inc >= peerIncarnation[n][peer]

OfThisIncarnation(n, peer, inc, value) == IF inc > peerIncarnation[n][peer] THEN 0 ELSE value

OnContact(n, peer, inc) ==
    peerIncarnation' = [peerIncarnation EXCEPT ![n][peer] = inc]

(* Leases.onTick, PeerLink.heartbeat.                                                            *)
Heartbeat(l, m) ==
    LET link == <<l, m>>
        sequence == lastSequence[link] + 1
    IN  /\ sequence <= MaxSequence
        /\ lastSequence' = [lastSequence EXCEPT ![link] = sequence]
        /\ sent' = [sent EXCEPT ![link][sequence] = 0]
        /\ heartbeats' = heartbeats \cup
               {[link |-> link, inc |-> incarnation[l], sequence |-> sequence,
                 lastAnswerSeen |-> lastAnswerSeen[link]]}
        /\ UNCHANGED <<incarnation, restartWait, group, peerIncarnation, lastAnswerSeen, leaseLeft, grantedLeft,
                       nextAnswer, withdrawn, answers>>

(* PeerLink.drop: what the leader has seen needs no naming any more.                             *)
StillWithdrawn(link, seen) == [b \in Ballot |->
    IF withdrawn[link][b] > NOT_SENT /\ withdrawn[link][b] <= seen
    THEN NOT_WITHDRAWN ELSE withdrawn[link][b]]

(* The first heartbeat of a run makes nothing forgotten: what was withdrawn before may have been *)
(* led by that very run, whose Accept came first.                                                *)
KeptFor(link, heartbeat) == StillWithdrawn(link, heartbeat.lastAnswerSeen)

(* PeerLink.take: what an answer names.                                                          *)
Named(still) == {b \in Ballot : still[b] # NOT_WITHDRAWN}

(* PeerLink.answer: the grant is renewed, or not, as for a peer that seems deaf.                 *)
OnHeartbeat(heartbeat) ==
    LET link == heartbeat.link
        m == link[2]
        number == nextAnswer[link]
        kept == KeptFor(link, heartbeat)
    IN  /\ IsCurrent(m, link[1], heartbeat.inc)
        /\ number < FirstAnswer(incarnation[m]) + MaxAnswers
        /\ OnContact(m, link[1], heartbeat.inc)
        /\ LET afterContact(value) == [x \in Links |->
                   IF x = <<m, link[1]>>
                   THEN OfThisIncarnation(m, link[1], heartbeat.inc, value[x]) ELSE value[x]]
           IN  leaseLeft' = afterContact(leaseLeft) /\ lastAnswerSeen' = afterContact(lastAnswerSeen)
        /\ nextAnswer' = [nextAnswer EXCEPT ![link] = number + 1]
        /\ withdrawn' = [withdrawn EXCEPT ![link] = [b \in Ballot |->
               IF kept[b] = NOT_SENT THEN number ELSE kept[b]]]
        /\ \E renews \in BOOLEAN :
            /\ grantedLeft' = [grantedLeft EXCEPT ![link] = IF renews THEN LeaseTicks ELSE @]
            /\ answers' = answers \cup
                   {[link |-> link, inc |-> incarnation[m], leaderIncarnation |-> heartbeat.inc,
                     sequence |-> heartbeat.sequence, number |-> number, renews |-> renews,
                     withdrawn |-> Named(kept)]}
        /\ UNCHANGED <<incarnation, restartWait, group, sent, lastSequence, heartbeats>>

(* For how long a leader relies on the answer to a heartbeat that it sent some ticks ago.        *)
ReliesFor(ticksAgo) == Less(LeaderLeaseTicks, ticksAgo)

Renews(answer) == answer.renews

(* Leases.onMessage, PeerLink.takeAnswer, Leadership.onWithdrawn.                                *)
OnHeartbeatAnswer(answer) ==
    LET link == answer.link
        l == link[1]
        m == link[2]
        before(value) == OfThisIncarnation(l, m, answer.inc, value)
        given == IF Renews(answer) THEN ReliesFor(sent[link][answer.sequence]) ELSE 0
        ends == leads[l] # NONE /\ leads[l] \in answer.withdrawn
    IN  /\ answer.leaderIncarnation = incarnation[l]
        /\ IsCurrent(l, m, answer.inc)
        /\ OnContact(l, m, answer.inc)
        /\ leaseIncarnation' = IF ends THEN [leaseIncarnation EXCEPT ![l][m] = 0] ELSE leaseIncarnation
        /\ withdrawnIncarnation' = IF ends THEN [withdrawnIncarnation EXCEPT ![l][m] = answer.inc] ELSE withdrawnIncarnation
        /\ lastAnswerSeen' = [lastAnswerSeen EXCEPT ![link] = Max(before(@), answer.number)]
        /\ leaseLeft' = [leaseLeft EXCEPT ![link] = Max(before(@), given)]
        /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown, leaseTo,
                       accepteds, sent, lastSequence, grantedLeft, nextAnswer, withdrawn, heartbeats,
                       answers>>

(***************************************************************************)
(* The group.                                                              *)
(***************************************************************************)
HoldsLeaseFrom(l, m) ==
    /\ <<l, m>> \in Links
    /\ leaseIncarnation[l][m] # 0
    /\ peerIncarnation[l][m] = leaseIncarnation[l][m]
    /\ leaseLeft[<<l, m>>] > 0

HoldsLease(l) == leads[l] # NONE /\ ({l} \cup {m \in Node : HoldsLeaseFrom(l, m)}) \in Quorum

(* Leases.grants: a later run of the leader relies on nothing that was granted to this one.      *)
Grants(m, holder, inc) ==
    /\ <<holder, m>> \in Links
    /\ peerIncarnation[m][holder] <= inc
    /\ grantedLeft[<<holder, m>>] > 0

BoundByLease(m, candidate) ==
    \/ restartWait[m] > 0
    \/ LET holder == Owner(leaseTo[m].ballot)
       IN  /\ leaseTo[m].ballot # NONE
           /\ holder # candidate
           /\ Grants(m, holder, leaseTo[m].inc)

(* Acceptor.promise: the group is counted out, and that will be named.                           *)
Promise(m, b) ==
    LET old == leaseTo[m].ballot
        link == <<Owner(old), m>>
    IN  /\ promised' = [promised EXCEPT ![m] = b]
        /\ leads' = [leads EXCEPT ![m] = NONE]
        /\ steppedDown' = IF leads[m] # NONE THEN steppedDown \cup {leads[m]} ELSE steppedDown
        /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![m] = [n \in Node |-> 0]]
        /\ withdrawnIncarnation' = [withdrawnIncarnation EXCEPT ![m] = [n \in Node |-> 0]]
        /\ withdrawn' = IF old # NONE /\ link \in Links /\ withdrawn[link][old] = NOT_WITHDRAWN
                        THEN [withdrawn EXCEPT ![link][old] = NOT_SENT] ELSE withdrawn

(* Campaign.prepare at the owner, ReplicationGroup.onPrepare at the others, whom it reaches.     *)
OnPrepare(m, b) ==
    LET c == Owner(b)
    IN  /\ b > promised[m]
        /\ m = c \/ c \in promisedBy[b]
        /\ ~BoundByLease(m, c)
        /\ m # c => ~HoldsLease(m)
        /\ Promise(m, b)
        /\ leaseTo' = [leaseTo EXCEPT ![m] = [ballot |-> NONE, inc |-> 0]]
        /\ promisedBy' = [promisedBy EXCEPT ![b] = @ \cup {m}]
        /\ UNCHANGED <<incarnation, restartWait, ledBy, accepteds, peerIncarnation, sent, lastSequence,
                       lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer, heartbeats, answers>>

(* A quorum has promised: the candidate leads.  Campaigns are not followed here: one that        *)
(* restarted meanwhile may lead as well, which the code does not let it.                         *)
Lead(c) ==
    LET b == promised[c]
    IN  /\ b # NONE
        /\ Owner(b) = c
        /\ ledBy[b] = 0
        /\ promisedBy[b] \in Quorum
        /\ leads' = [leads EXCEPT ![c] = b]
        /\ ledBy' = [ledBy EXCEPT ![b] = incarnation[c]]
        /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, steppedDown, leaseIncarnation, withdrawnIncarnation,
                       leaseTo, accepteds, links>>

(* An Accept of an elected leader: no lease forbids to follow it.  The group is counted in,      *)
(* unless the node is silent, and the Accepted says so.                                          *)
OnAccept(m, b) ==
    LET counts == restartWait[m] = 0
    IN  /\ ledBy[b] # 0
        /\ m # Owner(b)
        /\ b >= promised[m]
        /\ IF b > promised[m]
           THEN Promise(m, b)
           ELSE UNCHANGED <<promised, leads, steppedDown, leaseIncarnation, withdrawnIncarnation, withdrawn>>
        /\ leaseTo' = [leaseTo EXCEPT ![m] =
               IF counts THEN [ballot |-> b, inc |-> ledBy[b]]
               ELSE IF b > promised[m] THEN [ballot |-> NONE, inc |-> 0]
               ELSE @]
        /\ accepteds' = accepteds \cup
               {<<m, b, IF leaseTo'[m].ballot = b THEN incarnation[m] ELSE 0>>}
        /\ UNCHANGED <<incarnation, restartWait, promisedBy, ledBy, peerIncarnation, sent, lastSequence,
                       lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer, heartbeats, answers>>

(* Leadership.onAccepted: what a run has withdrawn it does not give back.                        *)
OnAccepted(l, m, inc) ==
    /\ leads[l] # NONE
    /\ <<m, leads[l], inc>> \in accepteds
    /\ inc # leaseIncarnation[l][m]
    /\ inc = 0 \/ inc > withdrawnIncarnation[l][m]
    /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![l][m] = inc]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown, withdrawnIncarnation,
                   leaseTo, accepteds, links>>

(* ReplicationGroup.resign.                                                                      *)
Resign(l) ==
    /\ leads[l] # NONE
    /\ leads' = [leads EXCEPT ![l] = NONE]
    /\ steppedDown' = steppedDown \cup {leads[l]}
    /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![l] = [n \in Node |-> 0]]
    /\ withdrawnIncarnation' = [withdrawnIncarnation EXCEPT ![l] = [n \in Node |-> 0]]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, ledBy, leaseTo, accepteds, links>>

(* ReplicationGroup.onCeded: the leader of the ballot relies on no lease any more.               *)
OnSteppedDown(m) ==
    /\ leaseTo[m].ballot \in steppedDown
    /\ leaseTo' = [leaseTo EXCEPT ![m] = [ballot |-> NONE, inc |-> 0]]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown, leaseIncarnation,
                   withdrawnIncarnation, accepteds, links>>

Next ==
    \/ Tick
    \/ \E n \in Node : Restart(n) \/ Lead(n) \/ Resign(n) \/ OnSteppedDown(n)
    \/ \E link \in Links : Heartbeat(link[1], link[2])
    \/ \E heartbeat \in heartbeats : OnHeartbeat(heartbeat)
    \/ \E answer \in answers : OnHeartbeatAnswer(answer)
    \/ \E m \in Node, b \in Ballot : OnPrepare(m, b) \/ OnAccept(m, b)
    \/ \E l, m \in Node : \E inc \in 0..MaxIncarnation : OnAccepted(l, m, inc)

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* What must hold.                                                         *)
(***************************************************************************)
(* While a leader holds its lease no higher ballot gathers a quorum of promises.                 *)
LeaseExcludesElection ==
    \A l \in Node : HoldsLease(l) =>
        \A b \in Ballot : b > leads[l] => promisedBy[b] \notin Quorum

OneLeaseHolder == \A l, k \in Node : HoldsLease(l) /\ HoldsLease(k) => l = k

(* What module Replication takes for granted: a follower on whom a leader relies has not of its  *)
(* own accord promised a higher ballot of anybody else (BoundByLease there).                     *)
ReliedUponIsBound ==
    \A l, m \in Node : leads[l] # NONE /\ HoldsLeaseFrom(l, m) =>
        \A b \in Ballot : b > leads[l] /\ Owner(b) # l => m \notin promisedBy[b]
=============================================================================

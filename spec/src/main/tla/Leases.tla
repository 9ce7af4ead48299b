------------------------------- MODULE Leases -------------------------------
(***************************************************************************)
(* Leases with clocks. Shows what module Replication assumes: whenever a   *)
(* leader relies on a follower's lease, that follower is bound by it.      *)
(*                                                                         *)
(* Heartbeats run between pairs of nodes, for all groups together. An      *)
(* answer grants a lease: for its duration, on the granter's clock, no     *)
(* group that it covers promises a ballot of another node. A replica adds  *)
(* its group to the lease with an Accepted, for one ballot, and withdraws  *)
(* it when it promises a higher one. Every answer lists the withdrawals    *)
(* until the leader has acknowledged them. A restarted node has forgotten  *)
(* its leases, so it waits for one lease duration.                         *)
(*                                                                         *)
(* Clocks of two machines are never compared. In one step of real time     *)
(* (Tick), each clock advances by any number of ticks from Slow to Fast. A *)
(* lease binds the granter for LeaseTicks of its clock. The leader relies  *)
(* on it for LeaderLeaseTicks of its own, counted from when it sent the    *)
(* heartbeat.                                                              *)
(*                                                                         *)
(* There is one group, without its log: a quorum of promises elects a      *)
(* leader, and an Accept carries only its ballot. Promises are durable at  *)
(* once, since one that a crash loses was never sent. Messages may be      *)
(* lost, delayed, duplicated or reordered.                                 *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Node,           \* numbers; every node has a member of the group
    Ballot,         \* 1..n
    Owner(_),       \* who owns a ballot
    Links,          \* pairs <<l, m>>: l sends heartbeats to m
    LeaseTicks,     \* how long a lease binds its granter
    Slow, Fast,     \* the fewest and the most ticks of a clock in one step of real time
    MaxSequence,    \* model bound: heartbeats of one incarnation over one link
    MaxAnswers,     \* model bound: answers of one incarnation over one link
    MaxIncarnation, \* model bound: incarnations of one node
    Restarting      \* model bound: nodes that restart

NONE == 0
NOT_WITHDRAWN == 0
NOT_SENT == 1 \* withdrawn, but not yet listed in an answer; answer numbers are higher

Max(a, b) == IF a > b THEN a ELSE b
Less(a, b) == IF a > b THEN a - b ELSE 0
Quorum == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}

(* Timing.leaderLeaseNanos: with rates within 1 - d and 1 + d, lease * (1 - d) / (1 + d).        *)
LeaderLeaseTicks == (LeaseTicks * Slow) \div Fast

VARIABLES
    incarnation,          \* the current incarnation of each node
    restartWait,          \* ticks until a restarted node may promise or add a group to a lease
    promised,             \* on disk
    promisedBy,           \* by ballot: who has sent a Promise
    \* ---- leaders
    leads,                \* the ballot in which a node leads, or NONE
    ledBy,                \* by ballot: the incarnation of its owner that led in it, or 0
    steppedDown,          \* ballots whose leader has announced that it stepped down
    leaseIncarnation,     \* Progress.leaseIncarnation, by leader and follower
    withdrawnIncarnation, \* Progress.withdrawnIncarnation, by leader and follower
    \* ---- followers
    leaseTo,              \* [ballot, inc]: the lease to the ballot's owner covers the group
    \* ---- PeerLink: the first node's state for the second
    peerIncarnation,      \* the latest incarnation seen
    sent,                 \* by sequence: ticks since the heartbeat was sent, at most LeaseTicks
    lastSequence,         \* of the heartbeats sent
    lastAnswerSeen,       \* the highest number of an answer that was processed
    leaseLeft,            \* ticks for which this node may rely on the lease that it holds
    grantedLeft,          \* ticks for which the lease that this node granted binds it
    nextAnswer,           \* the number of the next answer
    withdrawn,            \* by ballot: the number of the answer that first named it
    \* ---- messages
    accepteds,            \* <<from, ballot, leaseIncarnation>>
    heartbeats,
    answers

group == <<promised, promisedBy, leads, ledBy, steppedDown, leaseIncarnation, withdrawnIncarnation,
           leaseTo, accepteds>>
links == <<peerIncarnation, sent, lastSequence, lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer,
           withdrawn, heartbeats, answers>>
vars == <<incarnation, restartWait, group, links>>

(* Answers of an incarnation are numbered above those of all earlier ones.                       *)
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
(* Time and restarts.                                                      *)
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
        /\ UNCHANGED <<incarnation, group, peerIncarnation, lastSequence, lastAnswerSeen,
                       nextAnswer, withdrawn, heartbeats, answers>>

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
(* PeerLink.onContact: messages of an earlier incarnation are ignored. The first message of a    *)
(* later one cancels the earlier one's lease and resets lastAnswerSeen.                          *)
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
        /\ UNCHANGED <<incarnation, restartWait, group, peerIncarnation, lastAnswerSeen, leaseLeft,
                       grantedLeft, nextAnswer, withdrawn, answers>>

(* PeerLink.dropAcknowledged: withdrawals that the leader has seen are no longer listed.         *)
StillWithdrawn(link, seen) == [b \in Ballot |->
    IF withdrawn[link][b] > NOT_SENT /\ withdrawn[link][b] <= seen
    THEN NOT_WITHDRAWN ELSE withdrawn[link][b]]

(* An incarnation's first heartbeat clears no withdrawal: that same incarnation may have led the *)
(* withdrawn ballot, if its Accept arrived first.                                                *)
KeptFor(link, heartbeat) == StillWithdrawn(link, heartbeat.lastAnswerSeen)

(* PeerLink.nextToSend: the withdrawals that an answer lists.                                    *)
Named(still) == {b \in Ballot : still[b] # NOT_WITHDRAWN}

(* PeerLink.answer: the lease may or may not be renewed; it is not if the link seems one-way.    *)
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

(* Leases.onMessage, PeerLink.onAnswer, Leadership.onWithdrawn.                                  *)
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
        /\ withdrawnIncarnation' =
              IF ends THEN [withdrawnIncarnation EXCEPT ![l][m] = answer.inc] ELSE withdrawnIncarnation
        /\ lastAnswerSeen' = [lastAnswerSeen EXCEPT ![link] = Max(before(@), answer.number)]
        /\ leaseLeft' = [leaseLeft EXCEPT ![link] = Max(before(@), given)]
        /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown,
                       leaseTo, accepteds, sent, lastSequence, grantedLeft, nextAnswer, withdrawn,
                       heartbeats, answers>>

(***************************************************************************)
(* The group.                                                              *)
(***************************************************************************)
HoldsLeaseFrom(l, m) ==
    /\ <<l, m>> \in Links
    /\ leaseIncarnation[l][m] # 0
    /\ peerIncarnation[l][m] = leaseIncarnation[l][m]
    /\ leaseLeft[<<l, m>>] > 0

HoldsLease(l) == leads[l] # NONE /\ ({l} \cup {m \in Node : HoldsLeaseFrom(l, m)}) \in Quorum

(* Leases.grants: a later incarnation of the leader relies on nothing that was granted to this   *)
(* one.                                                                                          *)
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

(* Acceptor.promise: the group is withdrawn from the lease, and later answers list that.         *)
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

(* Election.prepare at the ballot's owner, ReplicationGroup.onPrepare at the others.             *)
OnPrepare(m, b) ==
    LET c == Owner(b)
    IN  /\ b > promised[m]
        /\ m = c \/ c \in promisedBy[b]
        /\ ~BoundByLease(m, c)
        /\ m # c => ~HoldsLease(m)
        /\ Promise(m, b)
        /\ leaseTo' = [leaseTo EXCEPT ![m] = [ballot |-> NONE, inc |-> 0]]
        /\ promisedBy' = [promisedBy EXCEPT ![b] = @ \cup {m}]
        /\ UNCHANGED <<incarnation, restartWait, ledBy, accepteds, peerIncarnation, sent,
                       lastSequence, lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer, heartbeats,
                       answers>>

(* A quorum has promised, so the candidate leads. Elections have no state here: unlike in the    *)
(* code, a candidate that has restarted meanwhile may also lead.                                 *)
Lead(c) ==
    LET b == promised[c]
    IN  /\ b # NONE
        /\ Owner(b) = c
        /\ ledBy[b] = 0
        /\ promisedBy[b] \in Quorum
        /\ leads' = [leads EXCEPT ![c] = b]
        /\ ledBy' = [ledBy EXCEPT ![b] = incarnation[c]]
        /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, steppedDown,
                       leaseIncarnation, withdrawnIncarnation, leaseTo, accepteds, links>>

(* No lease forbids following an elected leader. The group is added to the lease, except during  *)
(* the restart wait, and the Accepted reports that.                                              *)
OnAccept(m, b) ==
    LET counts == restartWait[m] = 0
    IN  /\ ledBy[b] # 0
        /\ m # Owner(b)
        /\ b >= promised[m]
        /\ IF b > promised[m]
           THEN Promise(m, b)
           ELSE UNCHANGED <<promised, leads, steppedDown, leaseIncarnation, withdrawnIncarnation,
                            withdrawn>>
        /\ leaseTo' = [leaseTo EXCEPT ![m] =
               IF counts THEN [ballot |-> b, inc |-> ledBy[b]]
               ELSE IF b > promised[m] THEN [ballot |-> NONE, inc |-> 0]
               ELSE @]
        /\ accepteds' = accepteds \cup
               {<<m, b, IF leaseTo'[m].ballot = b THEN incarnation[m] ELSE 0>>}
        /\ UNCHANGED <<incarnation, restartWait, promisedBy, ledBy, peerIncarnation, sent,
                       lastSequence, lastAnswerSeen, leaseLeft, grantedLeft, nextAnswer, heartbeats,
                       answers>>

(* Leadership.onAccepted: an incarnation's withdrawal is final for the ballot.                   *)
OnAccepted(l, m, inc) ==
    /\ leads[l] # NONE
    /\ <<m, leads[l], inc>> \in accepteds
    /\ inc # leaseIncarnation[l][m]
    /\ inc = 0 \/ inc > withdrawnIncarnation[l][m]
    /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![l][m] = inc]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown,
                   withdrawnIncarnation, leaseTo, accepteds, links>>

(* ReplicationGroup.resign.                                                                      *)
Resign(l) ==
    /\ leads[l] # NONE
    /\ leads' = [leads EXCEPT ![l] = NONE]
    /\ steppedDown' = steppedDown \cup {leads[l]}
    /\ leaseIncarnation' = [leaseIncarnation EXCEPT ![l] = [n \in Node |-> 0]]
    /\ withdrawnIncarnation' = [withdrawnIncarnation EXCEPT ![l] = [n \in Node |-> 0]]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, ledBy, leaseTo, accepteds,
                   links>>

(* ReplicationGroup.onSteppedDown: the leader of the ballot relies on no lease any more.         *)
OnSteppedDown(m) ==
    /\ leaseTo[m].ballot \in steppedDown
    /\ leaseTo' = [leaseTo EXCEPT ![m] = [ballot |-> NONE, inc |-> 0]]
    /\ UNCHANGED <<incarnation, restartWait, promised, promisedBy, leads, ledBy, steppedDown,
                   leaseIncarnation, withdrawnIncarnation, accepteds, links>>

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
(* Properties.                                                             *)
(***************************************************************************)
(* While a leader holds its lease no higher ballot gathers a quorum of promises.                 *)
LeaseExcludesElection ==
    \A l \in Node : HoldsLease(l) =>
        \A b \in Ballot : b > leads[l] => promisedBy[b] \notin Quorum

OneLeaseHolder == \A l, k \in Node : HoldsLease(l) /\ HoldsLease(k) => l = k

(* What module Replication assumes in BoundByLease: a follower on which a leader relies has sent *)
(* no Promise for a higher ballot of another node.                                               *)
ReliedUponIsBound ==
    \A l, m \in Node : leads[l] # NONE /\ HoldsLeaseFrom(l, m) =>
        \A b \in Ballot : b > leads[l] /\ Owner(b) # l => m \notin promisedBy[b]
=============================================================================

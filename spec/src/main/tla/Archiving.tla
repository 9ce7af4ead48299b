------------------------------ MODULE Archiving ------------------------------
(***************************************************************************)
(* Why the archive deletes nothing that is needed.                         *)
(*                                                                         *)
(* An archivist changes a draft, publishes it as its epoch's next          *)
(* manifest, and only then deletes what that does not name.  Every         *)
(* archivist may act at any time, also one that was deposed.  The store    *)
(* may lose a layer, get it back, and call a sound one bad.                *)
(*                                                                         *)
(* The cluster may be copied once.  Whichever of the two publishes first   *)
(* keeps the epoch, and the other begins a new one.  No archivist knows    *)
(* whether it is the copy's.  So each holds for a week what its            *)
(* predecessor needed, and beyond that what other epochs' manifests name.  *)
(*                                                                         *)
(* A moment stands for a backup or a window, and a layer for its parts.    *)
(* Log objects and the loss of manifests are not specified.                *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Moment,        \* 11, 12, ... lie in epoch 1, and 21, 22, ... in epoch 2; 11 exists at first
    Fault,         \* a subset of {"COPY", "DAMAGE", "DEPOSED", "LARGE"}
    MaxTenure,
    MaxManifests,  \* of both epochs together
    MaxWeek

VARIABLES
    cluster,    \* what the system groups have: the epoch, known tokens, and wanted moments
    archivist,  \* by token
    manifest,   \* the latest of each epoch
    stored,     \* the layers that were written, and that no archivist has deleted
    away,       \* those of them that the store has lost
    silent,     \* the epochs without a manifest for longer than any window
    week        \* the time that retention goes by

vars == <<cluster, archivist, manifest, stored, away, silent, week>>

Epoch == {1, 2}
In(e, moments) == {m \in moments : m \div 10 = e}

(* needs: what the publisher's cluster wants, in any epoch.  holds: what another may want.       *)
NONE == [number |-> 0, token |-> 0, layers |-> {}, bad |-> {}, needs |-> {}, holds |-> {}]
Named(m) == m.needs \cup {hold.moment : hold \in m.holds}
Pins(known) == In(known.epoch, Named(known.draft))

NO_SURVEY == [week |-> 0, named |-> {}]
Working(c, e, draft) ==
    [cluster |-> c, epoch |-> e, step |-> "PUBLISH", draft |-> draft, trash |-> {}, survey |-> NO_SURVEY]
ENDED == [Working("original", 0, NONE) EXCEPT !.step = "ENDED"]

Deposed(known) == IF "DEPOSED" \in Fault THEN known ELSE ENDED

Init ==
    LET layer == [epoch |-> 1, manifest |-> 0, token |-> 1, moments |-> {11}]
        first == [NONE EXCEPT !.number = 1, !.token = 1, !.layers = {layer}, !.needs = {11}]
    IN  /\ cluster = [c \in {"original"} |-> [epoch |-> 1, tokens |-> {1}, wants |-> {11}]]
        /\ archivist = <<Deposed([Working("original", 1, first) EXCEPT !.step = "IDLE"])>>
        /\ manifest = <<first, NONE>>
        /\ stored = {layer}
        /\ away = {}
        /\ silent = {}
        /\ week = 0

------------------------------------------------------------------------------
(* Clusters, time and the store. *)

Copy ==
    /\ "COPY" \in Fault
    /\ "copy" \notin DOMAIN cluster
    /\ cluster' = [c \in {"original", "copy"} |-> cluster["original"]]
    /\ UNCHANGED <<archivist, manifest, stored, away, silent, week>>

(* A backup is deleted, a window is shortened, or an operator accepts a loss.                    *)
GiveUp(c) ==
    /\ \E m \in cluster[c].wants : cluster' = [cluster EXCEPT ![c].wants = @ \ {m}]
    /\ UNCHANGED <<archivist, manifest, stored, away, silent, week>>

Owns(c) == manifest[cluster[c].epoch].token \in cluster[c].tokens

(* The one assumption: the original publishes in every week.                                     *)
WeekPasses ==
    /\ week < MaxWeek
    /\ Owns("original")
    /\ week' = week + 1
    /\ silent' = Epoch \ {cluster["original"].epoch}
    /\ UNCHANGED <<cluster, archivist, manifest, stored, away>>

LoseOrReturn ==
    /\ "DAMAGE" \in Fault
    /\ away' \in {{}} \cup {{layer} : layer \in stored}
    /\ UNCHANGED <<cluster, archivist, manifest, stored, silent, week>>

------------------------------------------------------------------------------
(* Tenures and manifests. *)

Found(latest) == latest.holds \cup {[moment |-> m, until |-> week + 1] : m \in latest.needs}

NeedsOf(c, e) == cluster[c].wants

(* A tenure commits its token, and reads the latest manifest.  It leaves a foreign epoch.        *)
Open(c) ==
    LET token == Len(archivist) + 1
        e == IF Owns(c) THEN cluster[c].epoch ELSE 2
        draft == [manifest[e] EXCEPT !.token = token, !.needs = NeedsOf(c, e), !.holds = Found(manifest[e])]
    IN  /\ token <= MaxTenure
        /\ Owns(c) \/ manifest[2] = NONE
        /\ cluster' = [cluster EXCEPT ![c].epoch = e, ![c].tokens = @ \cup {token}]
        /\ archivist' = [a \in 1..token |->
               IF a = token THEN Working(c, e, draft)
               ELSE IF archivist[a].cluster = c THEN Deposed(archivist[a]) ELSE archivist[a]]
        /\ UNCHANGED <<manifest, stored, away, silent, week>>

IsInOffice(a) == \A token \in cluster[archivist[a].cluster].tokens : token <= a

IsLatest(known) == manifest[known.epoch].number = known.draft.number

(* The week of a hold begins when its tenure has published.                                      *)
Begun(known) ==
    IF manifest[known.epoch].token = known.draft.token THEN known.draft
    ELSE [known.draft EXCEPT !.holds = Found(manifest[known.epoch])]

(* A cluster relies on a new moment once a manifest has it.                                      *)
Publish(a) ==
    LET known == archivist[a]
        next == [Begun(known) EXCEPT !.number = @ + 1]
        before == manifest[known.epoch]
        new == IF before.token = a /\ IsInOffice(a) THEN next.needs \ before.needs ELSE {}
    IN  /\ known.step \in {"PUBLISH", "PAUSED"}
        /\ manifest[1].number + manifest[2].number < MaxManifests
        /\ IF IsLatest(known)
           THEN /\ manifest' = [manifest EXCEPT ![known.epoch] = next]
                /\ archivist' = [archivist EXCEPT ![a].step = "IDLE", ![a].draft = next]
                /\ cluster' = [cluster EXCEPT ![known.cluster].wants = @ \cup new]
                /\ silent' = silent \ {known.epoch}
           ELSE /\ archivist' = [archivist EXCEPT ![a] = ENDED]
                /\ UNCHANGED <<manifest, cluster, silent>>
        /\ UNCHANGED <<stored, away, week>>

(* After a large manifest, several tasks share the next one.  A tenure's first does not wait.    *)
AfterChange == IF "LARGE" \in Fault THEN "PAUSED" ELSE "PUBLISH"

Works(known) == known.step \in {"IDLE", "PAUSED"}

(* A task writes its layers, and changes the draft.  What it takes out goes to the trash.        *)
Change(a, draft) ==
    LET known == archivist[a] IN
    /\ Works(known)
    /\ draft # known.draft
    /\ (draft.layers \ known.draft.layers) \cap known.trash = {}  \* a serial keeps names apart
    /\ manifest[1].number + manifest[2].number < MaxManifests
    /\ archivist' = [archivist EXCEPT
           ![a].step = AfterChange, ![a].draft = draft, ![a].survey = NO_SURVEY,
           ![a].trash = @ \cup (known.draft.layers \ draft.layers)]
    /\ stored' = stored \cup (draft.layers \ known.draft.layers)
    /\ UNCHANGED <<cluster, manifest, away, silent, week>>

Follow(a) ==
    LET known == archivist[a] IN
    IsInOffice(a) /\ Change(a, [known.draft EXCEPT !.needs = NeedsOf(known.cluster, known.epoch)])

------------------------------------------------------------------------------
(* Layers. *)

Written(known, moments) ==
    IF moments = {} THEN {}
    ELSE {[epoch |-> known.epoch, manifest |-> known.draft.number, token |-> known.draft.token, moments |-> moments]}

Fold(a) ==
    LET known == archivist[a] IN
    \E m \in In(known.epoch, Moment \ {11}) \ Pins(known) :
        Change(a, [known.draft EXCEPT !.layers = @ \cup Written(known, {m}), !.needs = @ \cup {m}])

ReadsWell(layer) == layer \in stored \ away

IsSetAside(known, layer) == layer \in known.draft.bad /\ layer.moments \cap Pins(known) # {}

(* A merge passes over the bad layers among its inputs.                                          *)
Merge(a) ==
    LET known == archivist[a]
        inputs == {layer \in known.draft.layers : ~IsSetAside(known, layer)}
        read == inputs \ known.draft.bad
        kept == Pins(known) \cap UNION {layer.moments : layer \in read}
    IN  /\ \A layer \in read : ReadsWell(layer)
        /\ Change(a, [known.draft EXCEPT !.layers = (@ \ inputs) \cup Written(known, kept), !.bad = @ \ inputs])

Doubted(draft, layer) == [draft EXCEPT !.bad = @ \cup {layer}]

(* Any answer may be bad, however often the layer is read.                                       *)
Check(a) ==
    LET draft == archivist[a].draft IN
    /\ "DAMAGE" \in Fault
    /\ \E layer \in draft.layers :
           \/ Change(a, Doubted(draft, layer))
           \/ ReadsWell(layer) /\ Change(a, [draft EXCEPT !.bad = @ \ {layer}])

------------------------------------------------------------------------------
(* Holds. *)

Other(known) == 3 - known.epoch

Unreadable == NO_SURVEY

Survey(a) ==
    LET known == archivist[a] IN
    /\ Works(known)
    /\ known.draft.holds # {}
    /\ \E survey \in {[week |-> week, named |-> In(known.epoch, Named(manifest[Other(known)]))], Unreadable} :
           archivist' = [archivist EXCEPT ![a].survey = survey]
    /\ UNCHANGED <<cluster, manifest, stored, away, silent, week>>

IsOver(hold, survey) == hold.until <= survey.week /\ hold.moment \notin survey.named

Release(a) ==
    LET known == archivist[a] IN
    Change(a, [known.draft EXCEPT !.holds = {hold \in @ : ~IsOver(hold, known.survey)}])

------------------------------------------------------------------------------
(* Deleting. *)

IsOrphan(known, layer) == layer.manifest <= known.draft.number /\ layer \notin known.draft.layers

SweepLayers(a) ==
    LET known == archivist[a]
        orphans == {layer \in stored : layer.epoch = known.epoch /\ IsOrphan(known, layer)}
    IN  /\ Works(known)
        /\ archivist' = [archivist EXCEPT ![a].trash = @ \cup orphans]
        /\ UNCHANGED <<cluster, manifest, stored, away, silent, week>>

HasExpired(e) == e \in silent /\ Named(manifest[e]) = {}

(* The number stays, so that the model counts on.  An archivist of that epoch has lost.          *)
SweepEpoch(a) ==
    LET e == Other(archivist[a]) IN
    /\ archivist[a].step = "IDLE"
    /\ manifest[e].token # 0
    /\ HasExpired(e)
    /\ manifest' = [manifest EXCEPT ![e] = [NONE EXCEPT !.number = manifest[e].number + 1]]
    /\ stored' = {layer \in stored : layer.epoch # e}
    /\ away' = away \cap stored'
    /\ UNCHANGED <<cluster, archivist, silent, week>>

MayDelete(known) == known.step = "IDLE"

Delete(a) ==
    /\ MayDelete(archivist[a])
    /\ stored' = stored \ archivist[a].trash
    /\ away' = away \cap stored'
    /\ archivist' = [archivist EXCEPT ![a].trash = {}]
    /\ UNCHANGED <<cluster, manifest, silent, week>>

Next ==
    \/ Copy \/ WeekPasses \/ LoseOrReturn
    \/ \E c \in DOMAIN cluster : GiveUp(c) \/ Open(c)
    \/ \E a \in DOMAIN archivist :
           \/ Publish(a) \/ Follow(a) \/ Fold(a) \/ Merge(a) \/ Check(a)
           \/ Survey(a) \/ Release(a) \/ SweepLayers(a) \/ SweepEpoch(a) \/ Delete(a)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
(* So the original can restore each of its moments whenever the store gives what it was given.   *)
NothingNeededIsDeleted ==
    \A e \in Epoch : \A m \in In(e, cluster["original"].wants) :
        /\ m \in Named(manifest[e])
        /\ \E layer \in manifest[e].layers \cap stored : m \in layer.moments

NamedLayersAreStored == \A e \in Epoch : manifest[e].layers \subseteq stored

TheOriginalsEpochStays == LET own == manifest[cluster["original"].epoch] IN own = NONE \/ own.token # 0

------------------------------------------------------------------------------
(* Mistakes, each in the place of one definition; see mutations/.                                *)

(* Doubted: a bad answer takes the layer out of the manifest.                                    *)
DropsWhatReadsBadly(draft, layer) == [draft EXCEPT !.layers = @ \ {layer}]

(* IsSetAside: a merge replaces a bad layer by what it could read.                               *)
MergesBadLayers(known, layer) == FALSE

(* IsSetAside: a loss that one cluster accepts is accepted for all.                              *)
AcceptsLossesOfOthers(known, layer) == layer \in known.draft.bad /\ layer.moments \cap known.draft.needs # {}

(* MayDelete: the trash does not wait for the manifest.                                          *)
DeletesBeforeItPublishes(known) == TRUE

(* IsLatest: the store ignores the condition of a write.                                         *)
OverwritesManifests(known) == TRUE

(* IsOrphan: a deposed archivist judges the layers of its successor.                             *)
SweepsLayersOfSuccessors(known, layer) == layer \notin known.draft.layers

(* Found: a tenure keeps only what its own cluster wants.                                        *)
HoldsNothingThatItFinds(latest) == {}

(* Found: the copy's second tenure forgets what its first has found.                             *)
ForgetsEarlierHolds(latest) == {[moment |-> m, until |-> week + 1] : m \in latest.needs}

(* NeedsOf: a cluster does not say what it needs of the epoch that it has left.                  *)
LeavesWithoutAHold(c, e) == In(e, cluster[c].wants)

(* IsOver: the other manifest was read before the week was over.                                 *)
ReleasesByAnOldSurvey(hold, survey) == hold.until <= week /\ hold.moment \notin survey.named

(* IsOver: a clock that is ahead ends the week.                                                  *)
ReleasesByTheWallClock(hold, survey) == hold.moment \notin survey.named

(* Unreadable: a manifest that cannot be read holds nothing.                                     *)
TakesUnreadableForEmpty == [week |-> week, named |-> {}]

(* HasExpired: an old epoch goes with its backups.                                               *)
SweepsEpochsWithPins(e) == e \in silent

(* HasExpired: a clock that is ahead makes an epoch old.                                         *)
SweepsEpochsByTheWallClock(e) == Named(manifest[e]) = {}
=============================================================================

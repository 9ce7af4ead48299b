------------------------------ MODULE Archiving ------------------------------
(***************************************************************************)
(* Why the archive deletes nothing that is needed.                         *)
(*                                                                         *)
(* An archiver changes a draft, publishes it as its epoch's next manifest, *)
(* and only then deletes what that manifest does not list. Any archiver    *)
(* may act at any time, even a deposed one. The store may lose a sorted    *)
(* run, recover it, or make an intact one look damaged.                    *)
(*                                                                         *)
(* The cluster may be copied once. Whichever of the two publishes first    *)
(* keeps the epoch, and the other begins a new one. No archiver knows      *)
(* whether it is the copy's. So each holds for a week what its predecessor *)
(* needed, and beyond that what other epochs' manifests name.              *)
(*                                                                         *)
(* An archiver may give parts of its work to workers, and give a part to   *)
(* another at any time. A worker may write and report however late, and    *)
(* may write to a wrong store.                                             *)
(*                                                                         *)
(* A restore point stands for a backup or a recovery window, and a sorted  *)
(* run for its files, or for those of one part. Log objects and the loss   *)
(* of manifests are not specified.                                         *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    RestorePoint,  \* 11, 12, ... lie in epoch 1, and 21, 22, ... in epoch 2; 11 exists at first
    Fault,         \* a subset of {"COPY", "DAMAGE", "DEPOSED", "LARGE"}
    MaxTerm,
    MaxManifests,  \* of both epochs together
    MaxWeek,
    MaxAttempts    \* that each archiver gives to workers

VARIABLES
    cluster,    \* what the system groups have: the epoch, known tokens, and wanted restore points
    archiver,   \* by token
    manifest,   \* the latest of each epoch
    stored,     \* the sorted runs that were written, and that no archiver has deleted
    missing,    \* those of them that the store has lost
    idle,       \* the epochs without a manifest for longer than any recovery window
    week,       \* the clock of retention
    ordered,    \* the sorted runs that workers may still write
    reported    \* those that workers have said to be written

vars == <<cluster, archiver, manifest, stored, missing, idle, week, ordered, reported>>

Epoch == {1, 2}
In(e, points) == {m \in points : m \div 10 = e}

(* needs: what the publisher's cluster wants, in any epoch. holds: what another may want.        *)
NONE == [number |-> 0, token |-> 0, sortedRuns |-> {}, damaged |-> {}, needs |-> {}, holds |-> {}]
Named(m) == m.needs \cup {hold.point : hold \in m.holds}
Pins(known) == In(known.epoch, Named(known.draft))

NO_SURVEY == [week |-> 0, named |-> {}]
(* parts: the latest attempt at each part. done: the results that were taken. A sort has no      *)
(* inputs, and is owed once the draft counts its entries.                                        *)
NO_WORK == [inputs |-> {}, parts |-> {}, done |-> {}, isOwed |-> FALSE]
Working(c, e, draft) ==
    [cluster |-> c, epoch |-> e, step |-> "PUBLISH", draft |-> draft, deletionQueue |-> {},
     survey |-> NO_SURVEY, work |-> NO_WORK, attempts |-> 0]
ENDED == [Working("original", 0, NONE) EXCEPT !.step = "ENDED"]

Deposed(known) == IF "DEPOSED" \in Fault THEN known ELSE ENDED

Init ==
    LET run == [epoch |-> 1, manifest |-> 0, token |-> 1, attempt |-> 0, points |-> {11}]
        first == [NONE EXCEPT !.number = 1, !.token = 1, !.sortedRuns = {run}, !.needs = {11}]
    IN  /\ cluster = [c \in {"original"} |-> [epoch |-> 1, tokens |-> {1}, wants |-> {11}]]
        /\ archiver = <<Deposed([Working("original", 1, first) EXCEPT !.step = "IDLE"])>>
        /\ manifest = <<first, NONE>>
        /\ stored = {run}
        /\ missing = {}
        /\ idle = {}
        /\ week = 0
        /\ ordered = {}
        /\ reported = {}

------------------------------------------------------------------------------
(* Clusters, time and the store. *)

Copy ==
    /\ "COPY" \in Fault
    /\ "copy" \notin DOMAIN cluster
    /\ cluster' = [c \in {"original", "copy"} |-> cluster["original"]]
    /\ UNCHANGED <<archiver, manifest, stored, missing, idle, week>>

(* A backup is deleted, a recovery window is shortened, or an operator accepts a loss.           *)
Unpin(c) ==
    /\ \E m \in cluster[c].wants : cluster' = [cluster EXCEPT ![c].wants = @ \ {m}]
    /\ UNCHANGED <<archiver, manifest, stored, missing, idle, week>>

Owns(c) == manifest[cluster[c].epoch].token \in cluster[c].tokens

(* The one assumption: the original publishes in every week.                                     *)
WeekPasses ==
    /\ week < MaxWeek
    /\ Owns("original")
    /\ week' = week + 1
    /\ idle' = Epoch \ {cluster["original"].epoch}
    /\ UNCHANGED <<cluster, archiver, manifest, stored, missing>>

LoseOrReturn ==
    /\ "DAMAGE" \in Fault
    /\ missing' \in {{}} \cup {{run} : run \in stored}
    /\ UNCHANGED <<cluster, archiver, manifest, stored, idle, week>>

------------------------------------------------------------------------------
(* Terms and manifests. *)

Found(latest) == latest.holds \cup {[point |-> m, until |-> week + 1] : m \in latest.needs}

NeedsOf(c, e) == cluster[c].wants

(* A term commits its token, and reads the latest manifest. It leaves a foreign epoch.           *)
Open(c) ==
    LET token == Len(archiver) + 1
        e == IF Owns(c) THEN cluster[c].epoch ELSE 2
        draft == [manifest[e] EXCEPT !.token = token, !.needs = NeedsOf(c, e), !.holds = Found(manifest[e])]
    IN  /\ token <= MaxTerm
        /\ Owns(c) \/ manifest[2] = NONE
        /\ cluster' = [cluster EXCEPT ![c].epoch = e, ![c].tokens = @ \cup {token}]
        /\ archiver' = [a \in 1..token |->
               IF a = token THEN Working(c, e, draft)
               ELSE IF archiver[a].cluster = c THEN Deposed(archiver[a]) ELSE archiver[a]]
        /\ UNCHANGED <<manifest, stored, missing, idle, week>>

IsCurrentTerm(a) == \A token \in cluster[archiver[a].cluster].tokens : token <= a

IsLatest(known) == manifest[known.epoch].number = known.draft.number

(* The week of a hold begins when its term has published.                                        *)
Begun(known) ==
    IF manifest[known.epoch].token = known.draft.token THEN known.draft
    ELSE [known.draft EXCEPT !.holds = Found(manifest[known.epoch])]

HasAllItCounts(known) == ~known.work.isOwed

(* A cluster relies on a new restore point once a manifest has it.                               *)
Publish(a) ==
    LET known == archiver[a]
        next == [Begun(known) EXCEPT !.number = @ + 1]
        before == manifest[known.epoch]
        new == IF before.token = a /\ IsCurrentTerm(a) THEN next.needs \ before.needs ELSE {}
    IN  /\ known.step \in {"PUBLISH", "PAUSED"}
        /\ HasAllItCounts(known)
        /\ manifest[1].number + manifest[2].number < MaxManifests
        /\ IF IsLatest(known)
           THEN /\ manifest' = [manifest EXCEPT ![known.epoch] = next]
                /\ archiver' = [archiver EXCEPT ![a].step = "IDLE", ![a].draft = next]
                /\ cluster' = [cluster EXCEPT ![known.cluster].wants = @ \cup new]
                /\ idle' = idle \ {known.epoch}
           ELSE /\ archiver' = [archiver EXCEPT ![a] = ENDED]
                /\ UNCHANGED <<manifest, cluster, idle>>
        /\ UNCHANGED <<stored, missing, week>>

(* After a large manifest, several tasks share the next one. A term's first does not wait.       *)
AfterChange == IF "LARGE" \in Fault THEN "PAUSED" ELSE "PUBLISH"

MayRunTask(known) == known.step \in {"IDLE", "PAUSED"} /\ HasAllItCounts(known)

(* A task writes its sorted runs and changes the draft. The runs that it removes are queued for  *)
(* deletion.                                                                                     *)
Change(a, draft) ==
    LET known == archiver[a] IN
    /\ MayRunTask(known)
    /\ draft # known.draft
    /\ (draft.sortedRuns \ known.draft.sortedRuns) \cap known.deletionQueue = {} \* a serial keeps names apart
    /\ manifest[1].number + manifest[2].number < MaxManifests
    /\ archiver' = [archiver EXCEPT
           ![a].step = AfterChange, ![a].draft = draft, ![a].survey = NO_SURVEY,
           ![a].deletionQueue = @ \cup (known.draft.sortedRuns \ draft.sortedRuns)]
    /\ stored' = stored \cup (draft.sortedRuns \ known.draft.sortedRuns)
    /\ UNCHANGED <<cluster, manifest, missing, idle, week>>

ApplyAssignment(a) ==
    LET known == archiver[a] IN
    IsCurrentTerm(a) /\ Change(a, [known.draft EXCEPT !.needs = NeedsOf(known.cluster, known.epoch)])

------------------------------------------------------------------------------
(* Sorted runs. *)

Written(known, points) ==
    IF points = {} THEN {}
    ELSE {[epoch |-> known.epoch, manifest |-> known.draft.number, token |-> known.draft.token,
           attempt |-> 0, points |-> points]}

NewPoints(known) == In(known.epoch, RestorePoint \ {11}) \ Pins(known)

Compact(a) ==
    LET known == archiver[a] IN
    \E m \in NewPoints(known) :
        Change(a, [known.draft EXCEPT !.sortedRuns = @ \cup Written(known, {m}), !.needs = @ \cup {m}])

IsReadable(run) == run \in stored \ missing

IsSetAside(known, run) == run \in known.draft.damaged /\ run.points \cap Pins(known) # {}

(* A merge skips the damaged sorted runs among its inputs.                                       *)
Merge(a) ==
    LET known == archiver[a]
        inputs == {run \in known.draft.sortedRuns : ~IsSetAside(known, run)}
        read == inputs \ known.draft.damaged
        kept == Pins(known) \cap UNION {run.points : run \in read}
    IN  /\ \A run \in read : IsReadable(run)
        /\ Change(a, [known.draft EXCEPT !.sortedRuns = (@ \ inputs) \cup Written(known, kept),
                                         !.damaged = @ \ inputs])

MarkedDamaged(draft, run) == [draft EXCEPT !.damaged = @ \cup {run}]

(* Any read may return bad data, however often it is retried.                                    *)
Check(a) ==
    LET draft == archiver[a].draft IN
    /\ "DAMAGE" \in Fault
    /\ \E run \in draft.sortedRuns :
           \/ Change(a, MarkedDamaged(draft, run))
           \/ IsReadable(run) /\ Change(a, [draft EXCEPT !.damaged = @ \ {run}])

------------------------------------------------------------------------------
(* Workers. A merge has a part for each restore point, which stands for a range of keys.         *)

MayOrder(known) == MayRunTask(known)

Attempt(known, m) ==
    [epoch |-> known.epoch, manifest |-> known.draft.number, token |-> known.draft.token,
     attempt |-> known.attempts + 1, points |-> {m}]

Give(a, work) ==
    /\ archiver[a].attempts < MaxAttempts
    /\ archiver' = [archiver EXCEPT ![a].work = work, ![a].attempts = @ + 1]
    /\ ordered' = ordered \cup (work.parts \ archiver[a].work.parts)
    /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week, reported>>

Order(a) ==
    LET known == archiver[a]
        inputs == known.draft.sortedRuns \ known.draft.damaged
        kept == Pins(known) \cap UNION {run.points : run \in inputs}
    IN  /\ MayOrder(known)
        /\ known.work = NO_WORK
        /\ \/ \E m \in NewPoints(known) : Give(a, [NO_WORK EXCEPT !.parts = {Attempt(known, m)}])
           \/ kept # {} /\ Give(a, [NO_WORK EXCEPT !.inputs = inputs, !.parts = {Attempt(known, m) : m \in kept}])

NextAttempt(known, part) == [part EXCEPT !.attempt = known.attempts + 1]

(* The worker seems dead, stalled or cut off. *)
Reassign(a) ==
    LET known == archiver[a] IN
    \E part \in known.work.parts \ known.work.done :
        /\ known.attempts < MaxAttempts
        /\ archiver' = [archiver EXCEPT ![a].work.parts = (@ \ {part}) \cup {NextAttempt(known, part)},
                                        ![a].attempts = @ + 1, ![a].deletionQueue = @ \cup {part}]
        /\ ordered' = ordered \cup {NextAttempt(known, part)}
        /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week, reported>>

(* The draft takes a sort's outlines, but its versions need edits. *)
Owe(a) ==
    LET known == archiver[a] IN
    \E part \in known.work.parts \cap reported :
        /\ MayRunTask(known)
        /\ known.work.inputs = {}
        /\ known.attempts < MaxAttempts
        /\ archiver' = [archiver EXCEPT
               ![a].work = [NO_WORK EXCEPT !.parts = {NextAttempt(known, part)}, !.isOwed = TRUE],
               ![a].attempts = @ + 1, ![a].step = AfterChange, ![a].draft.needs = @ \cup part.points]
        /\ ordered' = ordered \cup {NextAttempt(known, part)}
        /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week, reported>>

Write ==
    \E part \in ordered :
        /\ ordered' = ordered \ {part}
        /\ reported' = reported \cup {part}
        /\ stored' \in {stored \cup {part}, stored}
        /\ UNCHANGED <<cluster, archiver, manifest, missing, idle, week>>

Counts(known, result) == result \in known.work.parts

IsListed(result) == result \in stored

Accept(a) ==
    LET known == archiver[a] IN
    \E result \in reported, part \in known.work.parts \ known.work.done :
        /\ result.points = part.points
        /\ Counts(known, result)
        /\ IsListed(result)
        /\ archiver' = [archiver EXCEPT ![a].work.parts = (@ \ {part}) \cup {result}, ![a].work.done = @ \cup {result}]
        /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week, ordered, reported>>

IsComplete(work) == work.done = work.parts

Commit(a) ==
    LET known == archiver[a]
        work == known.work
        added == IF work.inputs = {} THEN UNION {part.points : part \in work.done} ELSE {}
    IN  /\ MayRunTask(known) \/ work.isOwed
        /\ work.done # {} /\ IsComplete(work)
        /\ work.inputs \subseteq known.draft.sortedRuns \ known.draft.damaged
        /\ archiver' = [archiver EXCEPT
               ![a].step = AfterChange, ![a].work = NO_WORK, ![a].survey = NO_SURVEY,
               ![a].draft.sortedRuns = (@ \ work.inputs) \cup work.done, ![a].draft.needs = @ \cup added,
               ![a].deletionQueue = @ \cup work.inputs]
        /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week, ordered, reported>>

------------------------------------------------------------------------------
(* Holds. *)

Other(known) == 3 - known.epoch

Unreadable == NO_SURVEY

Survey(a) ==
    LET known == archiver[a] IN
    /\ MayRunTask(known)
    /\ known.draft.holds # {}
    /\ \E survey \in {[week |-> week, named |-> In(known.epoch, Named(manifest[Other(known)]))], Unreadable} :
           archiver' = [archiver EXCEPT ![a].survey = survey]
    /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week>>

IsOver(hold, survey) == hold.until <= survey.week /\ hold.point \notin survey.named

Release(a) ==
    LET known == archiver[a] IN
    Change(a, [known.draft EXCEPT !.holds = {hold \in @ : ~IsOver(hold, known.survey)}])

------------------------------------------------------------------------------
(* Deleting. *)

IsBeingWritten(known, run) == run \in known.work.parts

IsOrphan(known, run) ==
    run.manifest <= known.draft.number /\ run \notin known.draft.sortedRuns /\ ~IsBeingWritten(known, run)

CollectSortedRuns(a) ==
    LET known == archiver[a]
        orphans == {run \in stored : run.epoch = known.epoch /\ IsOrphan(known, run)}
    IN  /\ MayRunTask(known)
        /\ archiver' = [archiver EXCEPT ![a].deletionQueue = @ \cup orphans]
        /\ UNCHANGED <<cluster, manifest, stored, missing, idle, week>>

HasExpired(e) == e \in idle /\ Named(manifest[e]) = {}

(* The manifest number is kept for the model's bound. An archiver of that epoch can no longer    *)
(* publish.                                                                                      *)
CollectEpoch(a) ==
    LET e == Other(archiver[a]) IN
    /\ archiver[a].step = "IDLE"
    /\ manifest[e].token # 0
    /\ HasExpired(e)
    /\ manifest' = [manifest EXCEPT ![e] = [NONE EXCEPT !.number = manifest[e].number + 1]]
    /\ stored' = {run \in stored : run.epoch # e}
    /\ missing' = missing \cap stored'
    /\ UNCHANGED <<cluster, archiver, idle, week>>

MayDelete(known) == known.step = "IDLE"

Delete(a) ==
    /\ MayDelete(archiver[a])
    /\ stored' = stored \ archiver[a].deletionQueue
    /\ missing' = missing \cap stored'
    /\ archiver' = [archiver EXCEPT ![a].deletionQueue = {}]
    /\ UNCHANGED <<cluster, manifest, idle, week>>

Next ==
    \/ /\ UNCHANGED <<ordered, reported>>
       /\ \/ Copy \/ WeekPasses \/ LoseOrReturn
          \/ \E c \in DOMAIN cluster : Unpin(c) \/ Open(c)
          \/ \E a \in DOMAIN archiver :
                 \/ Publish(a) \/ ApplyAssignment(a) \/ Compact(a) \/ Merge(a) \/ Check(a)
                 \/ Survey(a) \/ Release(a) \/ CollectSortedRuns(a) \/ CollectEpoch(a) \/ Delete(a)
    \/ Write
    \/ \E a \in DOMAIN archiver : Order(a) \/ Reassign(a) \/ Owe(a) \/ Accept(a) \/ Commit(a)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
(* So the original can restore each of its restore points if the store returns what was written. *)
NothingNeededIsDeleted ==
    \A e \in Epoch : \A m \in In(e, cluster["original"].wants) :
        /\ m \in Named(manifest[e])
        /\ \E run \in manifest[e].sortedRuns \cap stored : m \in run.points

NamedSortedRunsAreStored == \A e \in Epoch : manifest[e].sortedRuns \subseteq stored

(* So a garbage collection finds all that workers have left behind, in this term or an earlier.  *)
LeftoversAreCollected ==
    \A a \in DOMAIN archiver :
        LET known == archiver[a] IN
        known.step = "IDLE" /\ IsLatest(known) /\ known.work = NO_WORK =>
            \A run \in stored \ known.draft.sortedRuns : run.epoch = known.epoch => IsOrphan(known, run)

TheOriginalsEpochStays == LET own == manifest[cluster["original"].epoch] IN own = NONE \/ own.token # 0

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                    *)

(* MarkedDamaged: a failed read takes the sorted run out of the manifest.                        *)
DropsUnreadableSortedRuns(draft, run) == [draft EXCEPT !.sortedRuns = @ \ {run}]

(* IsSetAside: a merge replaces a damaged sorted run by what it could read.                      *)
MergesDamagedSortedRuns(known, run) == FALSE

(* IsSetAside: a loss that one cluster accepts is accepted for all.                              *)
AcceptsLossesOfOthers(known, run) == run \in known.draft.damaged /\ run.points \cap known.draft.needs # {}

(* MayDelete: the deletion queue does not wait for the manifest.                                 *)
DeletesBeforeItPublishes(known) == TRUE

(* IsLatest: the store ignores the condition of a write.                                         *)
OverwritesManifests(known) == TRUE

(* IsOrphan: a deposed archiver collects the sorted runs of its successor.                       *)
CollectsSortedRunsOfSuccessors(known, run) == run \notin known.draft.sortedRuns

(* Found: a term keeps only what its own cluster wants.                                          *)
HoldsNothingThatItFinds(latest) == {}

(* Found: the copy's second term forgets what its first has found.                               *)
ForgetsEarlierHolds(latest) == {[point |-> m, until |-> week + 1] : m \in latest.needs}

(* NeedsOf: a cluster does not record what it needs of the epoch that it has left.               *)
LeavesWithoutAHold(c, e) == In(e, cluster[c].wants)

(* IsOver: the other manifest was read before the week was over.                                 *)
ReleasesByAnOldSurvey(hold, survey) == hold.until <= week /\ hold.point \notin survey.named

(* IsOver: a clock that is ahead ends the week.                                                  *)
ReleasesByTheWallClock(hold, survey) == hold.point \notin survey.named

(* Unreadable: a manifest that cannot be read holds nothing.                                     *)
TakesUnreadableForEmpty == [week |-> week, named |-> {}]

(* HasExpired: an old epoch is deleted with its backups.                                         *)
CollectsEpochsWithPins(e) == e \in idle

(* HasExpired: a clock that is ahead makes an epoch old.                                         *)
CollectsEpochsByTheWallClock(e) == Named(manifest[e]) = {}

(* MayOrder: a new term's workers begin before it has published.                                 *)
OrdersBeforeItPublishes(known) == known.step # "ENDED" /\ HasAllItCounts(known)

(* NextAttempt: the next worker writes the same objects.                                         *)
ReusesTheNamesOfAnAttempt(known, part) == part

(* Counts: the result of an abandoned attempt is taken.                                          *)
AcceptsLateResults(known, result) == TRUE

(* IsListed: the archiver does not look for the files in its own store.                          *)
BelievesWorkers(result) == TRUE

(* IsComplete: a merge replaces its inputs before all parts are done.                            *)
CommitsHalfAMerge(work) == TRUE

(* HasAllItCounts: a manifest counts entries that no sorted run has yet.                         *)
PublishesAnOwedSortedRun(known) == TRUE

(* IsBeingWritten: the garbage collector takes a running part's files.                           *)
CollectsWhatWorkersWrite(known, run) == FALSE

(* IsOrphan: all files with a listed sorted run's id stay.                                       *)
KeepsAbandonedAttempts(known, run) ==
    /\ run.manifest <= known.draft.number /\ ~IsBeingWritten(known, run)
    /\ \A listed \in known.draft.sortedRuns : listed.manifest # run.manifest \/ listed.token # run.token
=============================================================================

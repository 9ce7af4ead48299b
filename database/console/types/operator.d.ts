// Generated from the records of OperatorCall. Do not edit.

interface Nodes extends Partial<Level> {
  Nodes: Array<ListedNode>;
  HeardBy?: string;
}

interface ListedNode extends Partial<Disk>, Partial<CountedReplicas> {
  Name: string;
  Zone: string;
  State: 'ACTIVE' | 'AWAY' | 'DRAINING' | 'DRAINED';
  Replicas: number;
  Leads: number;
  Roles: Array<string>;
  Rack?: string;
  ClientUrl?: string;
  LoadPercent?: number;
  Answers?: boolean;
  Build?: Build;
}

interface Disk {
  FreeBytes: number;
  DiskBytes: number;
}

interface CountedReplicas {
  WholeReplicas: number;
  DamagedReplicas: number;
}

interface Build {
  Version: string;
  Commit?: string;
  HighestLevel: number;
  OfferedLevel: number;
}

interface Level {
  FeatureLevel: number;
  RolloutAccounts: Array<string>;
}

interface Groups {
  Groups: Array<Group>;
  LastGroup?: string;
}

interface Group {
  Group: string;
  Table: string;
  Leader: string;
  Members: Array<Replica>;
}

interface Replica {
  Node: string;
  Role: string;
  MissingEntries: number;
  State?: 'OK' | 'BEHIND' | 'INCOMPLETE' | 'LACKS_RECORDS' | 'MISSING' | 'DAMAGED' | 'STOPPED' | 'AWAY' | 'UNKNOWN';
}

interface Partitions {
  Partitions: Array<Partition>;
  LastGroup?: string;
}

interface Partition {
  Group: string;
  Account: string;
  Table: string;
  Index: string;
  From: string;
  To: string;
  Leader: string;
  Items: number;
  SizeBytes: number;
  ReadsPerSecond: number;
  WritesPerSecond: number;
  Heat: string;
  Split: string;
}

interface Heat {
  From: number;
  StepSeconds: number;
  Partitions: number;
  Rows: Array<HeatRow>;
}

interface HeatRow {
  Partition: Partition;
  Reads: Array<number>;
  Writes: Array<number>;
}

interface RegionReplicas {
  Replicas: Array<RegionReplica>;
  LastTable?: string;
}

interface RegionReplica {
  AccountId: string;
  TableName: string;
  ArrivedUpTo?: string;
  Incomplete: boolean;
}

interface AcceptedRemoval {
  Account: string;
  Table: string;
}

interface MissingWrites {
  Writes: Array<MissingWrite>;
  Next?: string;
}

interface MissingWrite {
  Key: Record<string, string>;
  Deleted: boolean;
  Written?: string;
  Outcome: 'WINS' | 'LOSES' | 'UNDECIDED';
}

interface Scrubs {
  On: boolean;
  Groups: Array<ScrubbedGroup>;
  Nodes: Array<ScrubbedNode>;
  LastGroup?: string;
}

interface ScrubbedGroup extends Partial<ScrubStatus> {
  Group: string;
  Table: string;
  Answers: boolean;
}

interface ScrubStatus {
  Verified?: string;
  AgeSeconds: number;
  Overdue: boolean;
  LastPass?: Pass;
  RunningPass?: Pass;
  Findings: Array<Difference>;
}

interface Pass {
  Number: number;
  Began?: string;
  Bytes: number;
  Complete: boolean;
  Copies: Array<string>;
  Missed: Array<string>;
  Indexes: number;
  MissedIndexes: number;
  Archive: string;
}

interface Difference {
  Kind: string;
  Open: boolean;
  Node?: string;
  Pass: number;
  Found: string;
  Rows: number;
  Key: string;
}

interface ScrubbedNode extends Partial<FileCheck> {
  Node: string;
  Answers: boolean;
}

interface FileCheck {
  Checked?: string;
  Checking: boolean;
  DamagedFiles: Array<string>;
}

interface Availability extends Tallies {
  From: number;
  To: number;
  StepSeconds: number;
  Objective: number;
  IncompleteBefore?: number;
  MeasuredSeconds: number;
  SilentSeconds: number;
  LeaderlessSeconds?: number;
  Points: Array<Point>;
  Subjects: Array<MeasuredSubject>;
  Silences: Array<Silence>;
  Nodes: Array<MeasuredNode>;
}

interface Tallies {
  Reads: Tally;
  Writes: Tally;
}

interface Tally extends Partial<Quality> {
  Requests: number;
  Failed: number;
  Throttled: number;
}

interface Quality {
  Availability: number;
  P50Millis: number;
  P99Millis: number;
}

interface Point extends Tallies {
  Time: number;
  SilentSeconds: number;
  PartlySilentSeconds: number;
}

interface MeasuredSubject extends Tallies {
  Account: string;
  Name: string;
}

interface Silence {
  From: number;
  To: number;
  Cause?: string;
}

interface MeasuredNode extends AskedNode, Tallies {
  Router: boolean;
  Damaged: boolean;
  SilentSeconds: number;
  Silences: Array<Silence>;
}

interface AskedNode {
  Name: string;
  Answer: string;
}

interface Diagnostics extends AskedNode {
  Versions?: string;
  Settings?: string;
  Metrics?: string;
}

interface Alarms {
  Alarms: Array<Alarm>;
  Ended: Array<Alarm>;
  Nodes: Array<AskedNode>;
}

interface Alarm {
  Name: string;
  Severity: string;
  Subject: string;
  Node: string;
  Nodes: Array<string>;
  Since: number;
  Until?: number;
  Message: string;
  Page: string;
}

interface NodeMetrics extends AskedNode, MetricData {
  RpcAddress: string;
  Process?: RunningProcess;
}

interface RunningProcess {
  HttpAddress: string;
  Version: string;
  UptimeSeconds: number;
  FeatureLevel: number;
  Processors: number;
  MemoryBudgetBytes: number;
  Nodes: number;
}

interface MetricData {
  From: number;
  To: number;
  StepSeconds: number;
  Series: Array<Series>;
}

interface Series {
  Name: string;
  Index?: string;
  Datapoints: Array<Datapoint>;
}

interface Datapoint {
  Time: number;
  Value: number;
}

interface TableMetrics extends MetricData {
  Nodes: Array<MeteringNode>;
}

interface MeteringNode extends AskedNode {
  Since?: number;
  Full: boolean;
}

interface SlowRequests {
  Requests: Array<SlowRequest>;
  SlowestStages: Array<StageCount>;
  Dropped: number;
  Nodes: Array<AskedNode>;
}

interface SlowRequest {
  Time: string;
  Node: string;
  RequestId: string;
  Account: string;
  Tables: Array<string>;
  Operation: string;
  Outcome: string;
  Millis: number;
  SlowestCall?: SlowCall;
  Stages: Array<StageTime>;
}

interface SlowCall {
  Partition: string;
  Node: string;
}

interface StageTime {
  Stage: string;
  Millis: number;
}

interface StageCount {
  Stage: string;
  Requests: number;
}

interface Capacity {
  Seconds: number;
  Resources: Array<Resource>;
  More: boolean;
  Nodes: Array<CountedNode>;
}

interface Resource {
  Account: string;
  Table: string;
  Index?: string;
  Reads: Usage;
  Writes: Usage;
  Insights?: string;
  AccessedKeys: Array<HotKey>;
  AccessedItems: Array<HotKey>;
  ThrottledKeys: Array<HotKey>;
  ThrottledItems: Array<HotKey>;
  KeysLeftOut: boolean;
}

interface Usage {
  ConsumedUnits: number;
  ThrottledUnits: number;
  ProvisionedUnits?: number;
  BurstUnits?: number;
  Throttles: Record<string, number>;
}

interface HotKey {
  PartitionKey: string;
  SortKey?: string;
  Count: number;
  Error: number;
}

interface CountedNode {
  Name: string;
  Answered: boolean;
}

interface Throttling extends UnitQuotas {
  Accounts: Array<AccountQuotas>;
  Mode: string;
  ModeSetBy: string;
  PartitionReadUnits: number;
  PartitionWriteUnits: number;
  BurstSeconds: number;
  DoublingSeconds: number;
}

interface AccountQuotas extends UnitQuotas {
  Account: string;
}

interface UnitQuotas {
  TableReadUnits: number;
  TableWriteUnits: number;
  AccountReadUnits: number;
  AccountWriteUnits: number;
}

interface Archive extends Partial<ArchiveEpoch>, Partial<ArchiverStatus>, Partial<Losses> {
  State: 'NONE' | 'UNUSED' | 'OPENING' | 'OPEN';
  Location?: string;
  Now?: string;
  Checking: boolean;
  Tables: Array<ArchivedTable>;
  Nodes: Array<SpoolingNode>;
  Findings: Array<ArchiveFinding>;
  LastTable?: number;
}

interface ArchiveEpoch {
  Epoch: string;
  EpochBegan: string;
  EpochCause?: string;
}

interface ArchiverStatus {
  Error?: string;
  Manifest: number;
  Published?: string;
  Layers: number;
  StoredBytes: number;
  WantedBases: number;
  Checked?: string;
}

interface ArchivedTable extends Partial<RestoreWindow> {
  Table: string;
  Account?: string;
  Days: number;
}

interface RestoreWindow {
  Earliest: string;
  Latest: string;
  LagSeconds: number;
  Gaps: Array<Gap>;
}

interface Gap {
  From: string;
  To?: string;
}

interface SpoolingNode extends Partial<SpoolStatus> {
  Node: string;
  Answers: boolean;
}

interface SpoolStatus {
  SpoolBytes: number;
  SpoolAgeSeconds: number;
  LostBytes: number;
  Error?: string;
}

interface ArchiveFinding {
  Kind: string;
  Open: boolean;
  Found: string;
  Group?: string;
  Detail: string;
}

interface Losses {
  LostBackups: number;
  LostWindows: number;
  ShortBackups: number;
  Losses: Array<Loss>;
}

interface Loss {
  Kind: 'BACKUP' | 'WINDOW' | 'SHORT_BACKUP';
  Id: string;
  Account?: string;
  Table?: string;
  Detail: string;
}

interface Jobs {
  Jobs: Array<Job>;
}

interface Job {
  Job: number;
  Kind: string;
  Account: string;
  Source: string;
  Target: string;
  RestoreTime?: string;
  State: string;
  Started: string;
  Ended?: string;
  Items: number;
  Bytes: number;
  Errors?: number;
  Percent?: number;
  Detail: string;
}

interface RestoreBegun {
}

interface RestoreSource {
  From: string;
  Cluster?: string;
  Epoch?: string;
  RestoreDateTime?: number;
  Tables: Array<string>;
  CheckObjects: boolean;
}

interface PlanProgress extends Partial<PlanPage> {
  Reading?: string;
}

interface PlanPage extends PlanSummary {
  Total: number;
  Entries: Array<PlanEntry>;
}

interface PlanSummary {
  From: string;
  Cluster: string;
  Epoch: string;
  RestoreTime: string;
  LastWritten: string;
  Damage: Array<string>;
  Notes: Array<string>;
}

interface PlanEntry {
  Key: string;
  Account: string;
  Table: string;
  Backup?: string;
  Latest?: string;
  State: 'READY' | 'LEFT_OUT' | 'LOST' | 'TAKEN' | 'RUNNING' | 'FAILED' | 'DONE';
  Detail: string;
}

interface Links {
  Links: Array<Link>;
}

interface Link {
  Region: string;
  Paused: boolean;
}

interface AccessExplanation {
  PrincipalArn: string;
  Actions: Array<ExplainedAction>;
  Error?: string;
}

interface ExplainedAction {
  Action: string;
  Resource: string;
  Decision: string;
  Enforced: boolean;
  Reason: string;
  ConditionKeys: Array<ConsultedKey>;
  Unmatched: Array<string>;
}

interface ConsultedKey {
  Name: string;
  Values: Array<string>;
}

interface Replication {
  Tables: Array<ReplicatedTable>;
  LastTable?: string;
  Ended: Array<EndedTable>;
  Removed: Array<RemovedReplica>;
  Lost: Array<LostReplica>;
}

interface ReplicatedTable {
  Account: string;
  Table: string;
  Region: string;
  Round: number;
  RoundBegan: string;
  RoundOverdue: boolean;
  VerifiedRequest: number;
  Peers: Array<PeerRegion>;
}

interface PeerRegion extends Lag {
  Region: string;
  State: 'STARTING' | 'SEEDING' | 'CATCHING_UP' | 'ACTIVE' | 'UNREACHABLE' | 'MISSING' | 'REFUSED' | 'FAILING' | 'NOT_RUNNING' | 'PAUSED';
  Cause?: string;
  LatencyMillis: number;
  PendingRecords: number;
  ArrivedUpTo?: string;
  ReceivedUpTo?: string;
  Round?: number;
  Verified?: string;
  FindingCount: number;
  PeerFindingCount: number;
  Findings: Array<Finding>;
}

interface Finding {
  Found: string;
  Key: string;
  Local: Copy;
  Peer?: Copy;
}

interface Copy {
  Micros: string;
  Region: string;
  Deleted: boolean;
  Checksum: string;
}

interface Lag {
  StalenessMillis?: number;
  Stale: boolean;
  CaughtUp: boolean;
}

interface EndedTable {
  Account: string;
  Table: string;
  EndedBy?: string;
  Incomplete: boolean;
}

interface RemovedReplica {
  Account: string;
  Table: string;
  Region: string;
  Since: string;
  KeepsVersions: boolean;
  RemovedHere: boolean;
}

interface LostReplica {
  Account: string;
  Table: string;
  Region: string;
}

interface Verification {
  Request: number;
}

interface TestAccount {
  AccountId: string;
  Tables: number;
}

interface EmptiedTable {
  DeletedItems: number;
}

interface AccountTime {
  Time: string;
}

interface RecentRequests {
  Requests: Array<RecentRequest>;
  Last: number;
  More: boolean;
  Incomplete: boolean;
}

interface RecentRequest {
  Number: number;
  Time: string;
  AccountId: string;
  Region: string;
  Operation: string;
  Body: string;
  Truncated: boolean;
  Status: number;
  Error?: string;
  Message?: string;
  ReadUnits: number;
  WriteUnits: number;
  Millis: number;
  Faults: Array<Fault>;
}

interface Fault {
  Kind: string;
  Description: string;
  Advice: string;
}

interface AccountFaults {
  Seed: number;
  Rates: Record<string, number>;
  MaxInARow: number;
  Waiting: Array<InjectFault>;
}

interface FaultReport {
  Lines: Array<string>;
}

interface LossListing extends Losses {
  Complete: boolean;
}

interface ArchiveChecked {
  Problems: Array<string>;
  Unknown: Array<string>;
  Reading: boolean;
}

interface Remarks {
  Remarks: Array<string>;
}

interface WorkerListing {
  Leader: string;
  Workers: Array<ListedWorker>;
  Backlog: Array<Backlog>;
  Jobs: Array<ListedJobParts>;
}

interface ListedWorker {
  Node: string;
  Parts: Array<ListedPart>;
  DoneParts: number;
  Fault?: string;
}

interface ListedPart {
  Kind: string;
  Job?: number;
  Seconds: number;
}

interface Backlog {
  Node: string;
  LogObjects: number;
}

interface ListedJobParts {
  Job: number;
  Parts: number;
  DoneParts: number;
  LeaderWorks: boolean;
}

interface Events {
  Events: Array<ListedEvent>;
}

interface ListedEvent {
  Time: string;
  Event: string;
}

interface OperatorCallAnswers {
  ListNodes: Nodes;
  DrainNode: Nodes;
  RemoveNode: Nodes;
  ReplaceNode: Nodes;
  ListGroups: Groups;
  ListPartitions: Partitions;
  DescribeHeat: Heat;
  RemoveRegion: RegionReplicas;
  AcceptRemoval: AcceptedRemoval;
  ReconcileRegion: MissingWrites;
  ListScrubs: Scrubs;
  DescribeAvailability: Availability;
  DescribeDiagnostics: Diagnostics;
  ListAlarms: Alarms;
  DescribeNodeMetrics: NodeMetrics;
  DescribeTableMetrics: TableMetrics;
  ListSlowRequests: SlowRequests;
  DescribeCapacity: Capacity;
  ConfigureThrottling: Throttling;
  DescribeArchive: Archive;
  ListJobs: Jobs;
  CancelJob: Jobs;
  RestoreArchivedTable: RestoreBegun;
  RestoreCluster: PlanProgress;
  PauseReplication: Links;
  ExplainAccess: AccessExplanation;
  ListReplication: Replication;
  VerifyReplication: Verification;
  ResetAccount: TestAccount;
  DropAccount: TestAccount;
  SaveState: TestAccount;
  RestoreState: TestAccount;
  DeleteState: TestAccount;
  EmptyTable: EmptiedTable;
  SetTime: AccountTime;
  GetRequests: RecentRequests;
  SetFaults: AccountFaults;
  InjectFault: AccountFaults;
  PauseIndex: AccountFaults;
  ResumeIndex: AccountFaults;
  GetFaultReport: FaultReport;
  ListLosses: LossListing;
  AcceptLoss: LossListing;
  CheckArchive: ArchiveChecked;
  ListRemarks: Remarks;
  ListWorkers: WorkerListing;
  ListEvents: Events;
}

// The JSON of the operators' calls, as far as the console reads it.

interface ClusterNode {
  Name: string;
  Zone: string;
  Rack?: string;
  State: string;
  Roles: string[];
  Answers: boolean;
  Replicas: number;
  Leads: number;
  WholeReplicas?: number;
  DamagedReplicas?: number;
  FreeBytes?: number;
  DiskBytes?: number;
  LoadPercent?: number;
}

interface Tally {
  Requests: number;
  Failed: number;
  Throttled: number;
  Availability?: number;
  P50Millis?: number;
  P99Millis?: number;
}

interface Tallies {
  Reads: Tally;
  Writes: Tally;
}

interface Silence {
  From: number;
  To: number;
  Cause?: string;
}

interface Availability extends Tallies {
  From: number;
  To: number;
  StepSeconds: number;
  Objective: number;
  IncompleteBefore?: number;
  MeasuredSeconds: number;
  SilentSeconds: number;
  Points: (Tallies & { Time: number; SilentSeconds: number })[];
  Subjects: (Tallies & { Account: string; Name: string })[];
  Silences: Silence[];
  Nodes: (Partial<Tallies> & {
    Name: string;
    Answer: string;
    Damaged: boolean;
    SilentSeconds?: number;
    Silences: Silence[];
  })[];
}

interface Alarm {
  Name: string;
  Severity: 'CRITICAL' | 'WARNING';
  Subject: string;
  Nodes: string[];
  Since: number;
  Until?: number;
  Message: string;
  Page: string;
}

interface Partition {
  Group: string;
  Account: string;
  Table: string;
  Index: string;
  From: string;
  Leader: string;
  Items: number;
  SizeBytes: number;
  ReadsPerSecond: number;
  WritesPerSecond: number;
  Heat: string;
  Split: string;
}

interface Group {
  Group: string;
  Table: string;
  Leader: string;
  Members: { Node: string; State: string; MissingEntries: number }[];
}

interface HeatMap {
  From: number;
  StepSeconds: number;
  Partitions: number;
  Rows: { Partition: Partition; Reads: number[]; Writes: number[] }[];
}

interface ScrubbedGroup {
  Group: string;
  Table: string;
  Answers: boolean;
  Verified?: string;
  AgeSeconds?: number;
  Overdue?: boolean;
  LastPass?: { Copies: string[]; Missed: string[]; Archive: string };
  RunningPass?: object;
  Findings?: { Kind: string; Open: boolean; Node?: string; Found?: string; Rows: number }[];
}

interface Archive {
  State: string;
  Location?: string;
  Error?: string;
  Published?: string;
  StoredBytes?: number;
  Layers?: number;
  Tables: {
    Table: string;
    Account?: string;
    Days: number;
    Earliest?: string;
    Latest?: string;
    LagSeconds?: number;
    Gaps?: object[];
  }[];
  Nodes: {
    Node: string;
    Answers: boolean;
    SpoolBytes?: number;
    SpoolAgeSeconds?: number;
    LostBytes?: number;
    Error?: string;
  }[];
  Findings: { Kind: string; Open: boolean; Found?: string; Detail: string }[];
  LostBackups: number;
  LostWindows: number;
  Losses: { Kind: 'BACKUP' | 'WINDOW' | 'SHORT_BACKUP'; Id: string; Account?: string; Detail: string }[];
}

interface Job {
  Job: number;
  Kind: string;
  Account: string;
  Source: string;
  Target: string;
  State: string;
  Started: string;
  Ended?: string;
  Items: number;
  Bytes: number;
  Percent?: number;
  Detail: string;
}

interface Usage {
  ConsumedUnits: number;
  ThrottledUnits: number;
  ProvisionedUnits?: number;
  Throttles?: Record<string, number>;
}

interface HotKey {
  PartitionKey: string;
  SortKey?: string;
  Count: number;
}

interface Resource {
  Account: string;
  Table: string;
  Index?: string;
  Reads: Usage;
  Writes: Usage;
  Insights?: string;
  AccessedKeys?: HotKey[];
  ThrottledKeys?: HotKey[];
}

interface OperatorAnswers {
  ListNodes: { Nodes: ClusterNode[]; HeardBy?: string };
  ListGroups: { Groups: Group[]; LastGroup?: string };
  ListPartitions: { Partitions: Partition[]; LastGroup?: string };
  ListScrubs: {
    On: boolean;
    Groups: ScrubbedGroup[];
    LastGroup?: string;
    Nodes: { Node: string; Answers: boolean; Checked?: string; DamagedFiles?: string[] }[];
  };
  ListEvents: { Events: { Time: string; Event: string }[] };
  ListJobs: { Jobs: Job[] };
  CancelJob: object;
  DescribeArchive: Archive;
  DescribeHeat: HeatMap;
  DescribeAvailability: Availability;
  ListAlarms: { Alarms: Alarm[]; Ended: Alarm[]; Nodes: { Name: string; Answer: string }[] };
  DescribeCapacity: {
    Seconds: number;
    Resources: Resource[];
    More: boolean;
    Nodes: { Name: string; Answered: boolean }[];
  };
  ConfigureThrottling: { Mode: string };
}

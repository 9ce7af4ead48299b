// The JSON of the DynamoDB API, as far as the console reads it.

type View = import('preact').ComponentChildren;

/** Has exactly one member. Numbers and binary values stay the strings that they are on the wire. */
interface Value {
  S?: string;
  N?: string;
  B?: string;
  BOOL?: boolean;
  NULL?: true;
  SS?: string[];
  NS?: string[];
  BS?: string[];
  L?: Value[];
  M?: Item;
}

type Item = Record<string, Value>;
type ScalarType = 'S' | 'N' | 'B';
type KeySchema = { AttributeName: string; KeyType: 'HASH' | 'RANGE' }[];

interface Throughput {
  ReadCapacityUnits: number;
  WriteCapacityUnits: number;
}

/** What tables and global indexes have in common. */
interface HasThroughput {
  ProvisionedThroughput?: Throughput;
  OnDemandThroughput?: { MaxReadRequestUnits?: number; MaxWriteRequestUnits?: number };
  WarmThroughput?: { ReadUnitsPerSecond?: number; WriteUnitsPerSecond?: number };
}

interface AnyIndex {
  IndexName: string;
  Projection: { ProjectionType: string; NonKeyAttributes?: string[] };
  IndexStatus?: string;
  Backfilling?: boolean;
  ItemCount?: number;
  IndexSizeBytes?: number;
}

interface Index extends AnyIndex, HasThroughput {
  KeySchema: KeySchema;
}

interface VectorIndex extends AnyIndex {
  VectorAttribute: { AttributeName: string };
  Dimensions: number;
  DistanceFunction: string;
  SearchSchema?: { AttributeName: string; SearchSchemaElementType: 'HASH' | 'INLINE_FILTER' }[];
}

interface Table extends HasThroughput {
  TableName: string;
  TableArn: string;
  TableStatus: string;
  KeySchema: KeySchema;
  AttributeDefinitions: { AttributeName: string; AttributeType: ScalarType }[];
  CreationDateTime: number;
  ItemCount: number;
  TableSizeBytes: number;
  BillingModeSummary?: { BillingMode: string };
  GlobalSecondaryIndexes?: Index[];
  LocalSecondaryIndexes?: Index[];
  VectorIndexes?: VectorIndex[];
  StreamSpecification?: { StreamEnabled: boolean; StreamViewType: string };
  LatestStreamArn?: string;
  DeletionProtectionEnabled?: boolean;
  TableClassSummary?: { TableClass: string };
  SSEDescription?: { KMSMasterKeyArn?: string };
  /** Those in the other regions. */
  Replicas?: TableReplica[];
}

interface TableReplica {
  RegionName: string;
  ReplicaStatus: string;
}

interface ItemPage {
  Items?: Item[];
  ScannedCount?: number;
  LastEvaluatedKey?: Item;
  NextToken?: string;
  ConsumedCapacity?: { CapacityUnits: number };
}

interface StreamShard {
  ShardId: string;
  ParentShardId?: string;
  SequenceNumberRange: { EndingSequenceNumber?: string };
}

interface StreamRecord {
  eventID: string;
  eventName: 'INSERT' | 'MODIFY' | 'REMOVE';
  dynamodb: { ApproximateCreationDateTime: number; Keys: Item; NewImage?: Item; OldImage?: Item };
}

interface BackupSummary {
  TableName: string;
  BackupArn: string;
  BackupName: string;
  BackupStatus: string;
  StatorWarning?: string;
  BackupType: string;
  BackupCreationDateTime: number;
  BackupSizeBytes?: number;
}

interface Recovery {
  PointInTimeRecoveryStatus: 'ENABLED' | 'DISABLED';
  RecoveryPeriodInDays?: number;
  EarliestRestorableDateTime?: number;
  LatestRestorableDateTime?: number;
}

/** The answer of each operation. */
interface DataAnswers {
  ListTables: { TableNames: string[]; LastEvaluatedTableName?: string };
  DescribeTable: { Table: Table };
  CreateTable: object;
  UpdateTable: object;
  DeleteTable: object;
  DescribeTimeToLive: { TimeToLiveDescription: { TimeToLiveStatus: string; AttributeName?: string } };
  UpdateTimeToLive: object;
  ListTagsOfResource: { Tags?: { Key: string; Value: string }[]; NextToken?: string };
  TagResource: object;
  UntagResource: object;
  GetResourcePolicy: { Policy: string };
  PutResourcePolicy: object;
  DeleteResourcePolicy: object;
  Scan: ItemPage;
  Query: ItemPage;
  ExecuteStatement: ItemPage;
  SearchVectors: { SearchResults?: { Item: Item; Score: number }[] };
  GetItem: { Item?: Item };
  PutItem: object;
  UpdateItem: object;
  DeleteItem: object;
  BatchWriteItem: { UnprocessedItems?: Record<string, object[]> };
  DescribeContinuousBackups: { ContinuousBackupsDescription: { PointInTimeRecoveryDescription: Recovery } };
  UpdateContinuousBackups: object;
  RestoreTableToPointInTime: object;
  DescribeContributorInsights: { ContributorInsightsStatus: string; ContributorInsightsMode?: string };
  UpdateContributorInsights: object;
  ListBackups: { BackupSummaries: BackupSummary[]; LastEvaluatedBackupArn?: string };
  CreateBackup: object;
  DeleteBackup: object;
  RestoreTableFromBackup: object;
}

interface StreamAnswers {
  DescribeStream: { StreamDescription: { Shards: StreamShard[]; LastEvaluatedShardId?: string } };
  GetShardIterator: { ShardIterator: string };
  GetRecords: { Records: StreamRecord[]; NextShardIterator?: string };
}

/** An event source mapping of Lambda's API. */
interface Trigger {
  UUID: string;
  FunctionArn: string;
  EventSourceArn: string;
  State: string;
  StateTransitionReason: string;
  LastProcessingResult: string;
  RecordCounts: { Delivered: number; GivenUp: number; Trimmed: number };
  LastModified: number;
  StartingPosition: string;
  BatchSize: number;
  MaximumBatchingWindowInSeconds: number;
  ParallelizationFactor: number;
  MaximumRetryAttempts: number;
  MaximumRecordAgeInSeconds: number;
  BisectBatchOnFunctionError: boolean;
  FunctionResponseTypes?: string[];
  FilterCriteria?: { Filters?: { Pattern: string }[] };
  DestinationConfig?: { OnFailure?: { Destination?: string } };
}

/** The libraries that are classic scripts. */
interface Window {
  ace: typeof import('ace-builds');
  uPlot: typeof import('uplot');
}

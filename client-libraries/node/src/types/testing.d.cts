export interface Options {
  /** The directory of `stator start --seed`, relative to Jest's configuration or Vitest's root. Without it, an account begins empty. */
  seed?: string;
  /** Further flags of `stator start`, such as `['--throttling', 'provisioned']`. */
  flags?: string[];
  /** Whether each test begins anew. With `false`, the tests of a file keep what the earlier ones wrote. */
  reset?: boolean;
  /** The faults that each test gets, as for `stator start --faults`, such as `'all'`. */
  faults?: string;
}

export interface FaultOptions {
  /** Such as `PutItem`. Without it, a request of any operation gets the fault. */
  operation?: string;
  table?: string;
  /** How many requests get it; 1 by default. */
  times?: number;
  /** How long it lasts, for the kinds that are slow or late. */
  millis?: number;
}

export interface Fault {
  /** Such as `stale-read`. */
  kind: string;
  description: string;
  /** What a correct application does about it. */
  advice: string;
}

export interface RecordedRequest {
  time: Date;
  region: string;
  /** Such as `PutItem`. */
  operation: string;
  /** The JSON as it was sent, or its first 64 KiB if it is `truncated`. */
  body: string;
  truncated: boolean;
  status: number;
  /** The name of the exception, such as `ValidationException`. */
  error?: string;
  message?: string;
  /** The consumed capacity, of the tables and their indexes together. */
  readUnits: number;
  writeUnits: number;
  faults: Fault[];
}

export interface Account {
  /** The options for `new DynamoDBClient(...)`. */
  readonly config: {
    endpoint: string;
    region: string;
    credentials: { accessKeyId: string; secretAccessKey: string };
  };
  /** Returns the account to the seed, or to empty. */
  reset(): Promise<void>;
  /** Deletes all that the account has, and its saved states. */
  drop(): Promise<void>;
  /** Saves the tables with their items and settings, the triggers and the time. */
  saveState(name: string): Promise<void>;
  restoreState(name: string): Promise<void>;
  deleteState(name: string): Promise<void>;
  /** Deletes each item of a table, as DeleteItem does. */
  emptyTable(table: string): Promise<void>;
  /** Stops the clock by which items expire at this time. It resolves once the expired items are deleted. */
  setTime(time: Date): Promise<void>;
  /** As `setTime`, with a time so many whole seconds after the account's current one. */
  advanceTime(seconds: number): Promise<void>;
  /** Returns the requests since the last reset. It fails if the server no longer keeps them all. */
  requests(): Promise<RecordedRequest[]>;
  /** Turns kinds of faults on or off, as in `'all,slow-answer=0'` or `'none'`. Other kinds stay as they are. */
  setFaults(faults: string): Promise<void>;
  /** Orders a fault, such as `error-after`, for the next request that matches and that it can change. */
  injectFault(kind: string, options?: FaultOptions): Promise<void>;
  /** Keeps further writes out of a global secondary index, until it is resumed. */
  pauseIndex(table: string, index: string): Promise<void>;
  resumeIndex(table: string, index: string): Promise<void>;
}

/** The account of the current test. The AWS variables of the environment name it. */
export const account: Account;

/** Returns another account, for a test that runs beside others of its file. It has the configured faults. Drop it afterwards. */
export function newAccount(): Account;

import { callStreams } from '../api/client.js';

const RECORDS_PER_CALL = 200;
const CALLS_AT_ONCE = 4;

/** Follows all stream shards of a stream, each after its parent. */
export class StreamReader {
  /** The iterator of each stream shard that is being read. @type {Map<string, string>} */
  #reading = new Map();
  /** @type {Set<string>} */
  #ended = new Set();
  /** The stream shards that were open at first, and where to begin in them. @type {Map<string, string> | undefined} */
  #starts;
  #looksForShards = true;
  #arn;
  #start;

  /** @param {string} arn @param {string} start LATEST or TRIM_HORIZON */
  constructor(arn, start) {
    this.#arn = arn;
    this.#start = start;
  }

  /**
   * Reads once from each stream shard. After an error it can be called again, and misses nothing.
   * @param {StreamRecord[]} records takes what was read
   */
  async poll(records) {
    if (this.#looksForShards) {
      await this.#openShards();
    }
    const reading = [...this.#reading];
    while (reading.length > 0) {
      const reads = reading.splice(0, CALLS_AT_ONCE).map(async ([id, ShardIterator]) => {
        const page = await callStreams('GetRecords', { ShardIterator, Limit: RECORDS_PER_CALL });
        records.push(...page.Records);
        if (page.NextShardIterator) {
          this.#reading.set(id, page.NextShardIterator);
        } else {
          this.#reading.delete(id);
          this.#ended.add(id);
          this.#looksForShards = true;
        }
      });
      await Promise.allSettled(reads);
      await Promise.all(reads);
    }
  }

  async #openShards() {
    /** @type {StreamShard[]} */
    const shards = [];
    /** @type {string | undefined} */
    let after;
    do {
      const { StreamDescription: page } = await callStreams('DescribeStream', {
        StreamArn: this.#arn,
        ExclusiveStartShardId: after,
      });
      shards.push(...page.Shards);
      after = page.LastEvaluatedShardId;
    } while (after);
    if (!this.#starts && this.#start === 'LATEST') {
      shards
        .filter((shard) => shard.SequenceNumberRange.EndingSequenceNumber)
        .forEach(({ ShardId }) => this.#ended.add(ShardId));
    }
    this.#starts ??= new Map(shards.map(({ ShardId }) => [ShardId, this.#start]));
    const listed = new Set(shards.map(({ ShardId }) => ShardId));
    for (const { ShardId, ParentShardId: parent = '' } of shards) {
      if (
        !this.#reading.has(ShardId) &&
        !this.#ended.has(ShardId) &&
        (!listed.has(parent) || this.#ended.has(parent))
      ) {
        const ShardIteratorType = this.#starts.get(ShardId) ?? 'TRIM_HORIZON';
        const { ShardIterator } = await callStreams('GetShardIterator', {
          StreamArn: this.#arn,
          ShardId,
          ShardIteratorType,
        });
        this.#reading.set(ShardId, ShardIterator);
      }
    }
    // A stream shard can end before its successor is listed.
    const parents = new Set(shards.map((shard) => shard.ParentShardId));
    this.#looksForShards =
      shards.length === 0 || shards.some(({ ShardId }) => this.#ended.has(ShardId) && !parents.has(ShardId));
  }
}

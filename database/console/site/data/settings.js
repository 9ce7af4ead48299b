// The settings of a table. Each is declared once, for the dialog that creates a table and for those that change one.
import { call, isError } from '../api/client.js';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { counted, visible } from '../ui/format.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';
import { CAPACITY, updateTable, WARM_THROUGHPUT, whenActive } from './capacity.js';

/** @typedef {{table: Table, index?: Index}} Subject A table, or one of its global indexes. */
/**
 * @template D the value, as a form holds it
 * @typedef {object} Setting
 * @property {string} title
 * @property {D} initial the value of a new table
 * @property {(subject: Subject) => D | Promise<D>} read
 * @property {(value: D) => View} summary
 * @property {(value: D, onChange: (value: D) => void, subject?: Subject) => View} fields without a subject at creation
 * @property {(value: D) => object} [members] of CreateTable; without them, it is written once the table is active
 * @property {(subject: Subject, value: D, opened: D) => Promise<unknown>} write can be retried after a failure
 * @property {(present: D, known: D[]) => D} [ownPart] leaves out what others have added, which a retry must not remove
 */

const TAGS_MAX = 50;
const RECOVERY_DAYS_MAX = 35;
/** @type {Record<string, string>} */
const VIEW_TYPES = {
  '': 'Off',
  NEW_AND_OLD_IMAGES: 'New and old images',
  NEW_IMAGE: 'New image',
  OLD_IMAGE: 'Old image',
  KEYS_ONLY: 'Key attributes only',
};
/** @type {Record<string, string>} */
const INSIGHTS_MODES = {
  '': 'Off',
  ACCESSED_AND_THROTTLED_KEYS: 'Accessed and throttled keys',
  THROTTLED_KEYS: 'Throttled keys only',
};
/** @type {Record<string, string>} */
const TABLE_CLASSES = { STANDARD: 'Standard', STANDARD_INFREQUENT_ACCESS: 'Standard-Infrequent Access' };

/** @param {Table} table */
const viewTypeOf = ({ StreamSpecification: stream }) => (stream?.StreamEnabled ? stream.StreamViewType : '');

/** @param {string} StreamViewType */
const streamMembers = (StreamViewType) => ({
  StreamSpecification: StreamViewType ? { StreamEnabled: true, StreamViewType } : { StreamEnabled: false },
});

/** @type {Setting<{viewType: string}>} */
export const STREAM = {
  title: 'Stream',
  initial: { viewType: '' },
  read: ({ table }) => ({ viewType: viewTypeOf(table) }),
  summary: ({ viewType }) => VIEW_TYPES[viewType],
  fields: (value, onChange, subject) => [
    formOf(value, onChange).select('View type', 'viewType', VIEW_TYPES),
    subject && ![value.viewType, ''].includes(viewTypeOf(subject.table))
      ? notice(
          'This ends the current stream, and its readers get no further changes. A new stream has another ARN.',
          'warn',
        )
      : hint('A stream records every change of an item for 24 hours.'),
  ],
  members: ({ viewType }) => (viewType ? streamMembers(viewType) : {}),
  async write(subject, { viewType }) {
    const present = viewTypeOf(subject.table);
    if (present && viewType && present !== viewType) {
      await updateTable(subject, streamMembers(''));
      await whenActive(subject.table.TableName);
    }
    return present === viewType || updateTable(subject, streamMembers(viewType));
  },
};

/** @param {Subject} subject */
async function readExpiry({ table: { TableName } }) {
  const { TimeToLiveStatus, AttributeName = '' } = (await call('DescribeTimeToLive', { TableName }))
    .TimeToLiveDescription;
  return { isOn: TimeToLiveStatus.startsWith('ENABL'), name: AttributeName };
}

/** @type {Setting<{isOn: boolean, name: string}>} */
const TIME_TO_LIVE = {
  title: 'Time to Live (TTL)',
  initial: { isOn: false, name: '' },
  read: readExpiry,
  summary: ({ isOn, name }) => (isOn ? html`On: <bdi class="chip">${visible(name)}</bdi>` : 'Off'),
  fields(value, onChange) {
    const form = formOf(value, onChange);
    return [
      form.checkbox('Turn on TTL', 'isOn'),
      value.isOn && form.text('TTL attribute name', 'name', { required: true, maxLength: 255 }),
      hint('An item is deleted once the time in this attribute has passed. It is a number: seconds since 1970.'),
    ];
  },
  async write(subject, { isOn, name }) {
    const { TableName } = subject.table;
    const turn = (/** @type {boolean} */ Enabled, /** @type {string} */ AttributeName) =>
      call('UpdateTimeToLive', { TableName, TimeToLiveSpecification: { Enabled, AttributeName } });
    const present = await readExpiry(subject);
    const stays = present.isOn && isOn && present.name === name;
    if (present.isOn && !stays) {
      await turn(false, present.name);
    }
    return !isOn || stays || turn(true, name);
  },
};

/** @param {Table} table */
export const describeRecovery = async ({ TableName }) =>
  (await call('DescribeContinuousBackups', { TableName })).ContinuousBackupsDescription.PointInTimeRecoveryDescription;

/** @type {Setting<{isOn: boolean, days: string}>} */
export const RECOVERY = {
  title: 'Point-in-time recovery',
  initial: { isOn: false, days: String(RECOVERY_DAYS_MAX) },
  async read({ table }) {
    const { PointInTimeRecoveryStatus, RecoveryPeriodInDays = RECOVERY_DAYS_MAX } = await describeRecovery(table);
    return { isOn: PointInTimeRecoveryStatus === 'ENABLED', days: String(RecoveryPeriodInDays) };
  },
  summary: ({ isOn, days }) => (isOn ? `On: ${counted(Number(days), 'day')}` : 'Off'),
  fields(value, onChange) {
    const form = formOf(value, onChange);
    return [
      form.checkbox('Turn on point-in-time recovery', 'isOn'),
      value.isOn && form.number('Recovery period in days', 'days', { required: true, max: RECOVERY_DAYS_MAX }),
      hint(
        'You can restore the table to any second of this period. If you turn it off or shorten it, you lose the earlier restore points.',
      ),
    ];
  },
  write: ({ table: { TableName } }, { isOn, days }) =>
    call('UpdateContinuousBackups', {
      TableName,
      PointInTimeRecoverySpecification: {
        PointInTimeRecoveryEnabled: isOn,
        RecoveryPeriodInDays: isOn ? Number(days) : undefined,
      },
    }),
};

/** @type {Setting<{isOn: boolean}>} */
const DELETION_PROTECTION = {
  title: 'Deletion protection',
  initial: { isOn: false },
  read: ({ table }) => ({ isOn: table.DeletionProtectionEnabled ?? false }),
  summary: ({ isOn }) => (isOn ? 'On' : 'Off'),
  fields: (value, onChange) => [
    formOf(value, onChange).checkbox('Turn on deletion protection', 'isOn'),
    hint('While it is on, the table cannot be deleted. Its items can.'),
  ],
  members: ({ isOn }) => ({ DeletionProtectionEnabled: isOn }),
  write: (subject, { isOn }) => updateTable(subject, { DeletionProtectionEnabled: isOn }),
};

/** @type {Setting<{Key: string, Value: string}[]>} */
const TAGS = {
  title: 'Tags',
  initial: [],
  async read({ table }) {
    const tags = [];
    /** @type {string | undefined} */
    let NextToken;
    do {
      /** @type {DataAnswers['ListTagsOfResource']} */
      const page = await call('ListTagsOfResource', { ResourceArn: table.TableArn, NextToken });
      tags.push(...(page.Tags ?? []));
      NextToken = page.NextToken;
    } while (NextToken);
    return tags;
  },
  summary: (tags) =>
    tags.length === 0
      ? 'None'
      : tags.map((tag) => html`<bdi class="chip">${visible(`${tag.Key} = ${tag.Value}`)}</bdi>`),
  fields: (tags, onChange) => [
    eachOf(tags, onChange, (tag, change, remove) => {
      const { text } = formOf(tag, change);
      return fields(
        text('Tag key', 'Key', { required: true, maxLength: 128 }),
        text('Tag value', 'Value', { maxLength: 256 }),
        remove,
      );
    }),
    fields(
      button('Add new tag', () => onChange([...tags, { Key: '', Value: '' }]), { disabled: tags.length >= TAGS_MAX }),
    ),
  ],
  members: (Tags) => (Tags.length > 0 ? { Tags } : {}),
  ownPart: (present, known) => present.filter((tag) => known.flat().some(({ Key }) => Key === tag.Key)),
  async write({ table: { TableArn: ResourceArn } }, tags, opened) {
    if (new Set(tags.map(({ Key }) => Key)).size < tags.length) {
      throw new Error('Two tags have the same key.');
    }
    const TagKeys = opened.map(({ Key }) => Key).filter((key) => !tags.some(({ Key }) => Key === key));
    const Tags = tags.filter((tag) => !opened.some(({ Key, Value }) => Key === tag.Key && Value === tag.Value));
    const add = () => Tags.length > 0 && call('TagResource', { ResourceArn, Tags });
    const remove = () => TagKeys.length > 0 && call('UntagResource', { ResourceArn, TagKeys });
    // A refused tag must not cost the old one, so tags are removed first only to make room.
    for (const step of tags.length + TagKeys.length > TAGS_MAX ? [remove, add] : [add, remove]) {
      await step();
    }
  },
};

/** @type {Setting<{mode: string}>} */
export const INSIGHTS = {
  title: 'Contributor Insights',
  initial: { mode: '' },
  async read({ table: { TableName }, index }) {
    const insights = await call('DescribeContributorInsights', { TableName, IndexName: index?.IndexName });
    return {
      mode: insights.ContributorInsightsStatus.startsWith('ENABL') ? (insights.ContributorInsightsMode ?? '') : '',
    };
  },
  summary: ({ mode }) => INSIGHTS_MODES[mode],
  fields: (value, onChange) => [
    formOf(value, onChange).select('Contributor Insights mode', 'mode', INSIGHTS_MODES),
    hint('Finds the hot keys. Operators see them on the Capacity page.'),
  ],
  write: ({ table: { TableName }, index }, { mode }) =>
    call('UpdateContributorInsights', {
      TableName,
      IndexName: index?.IndexName,
      ContributorInsightsAction: mode ? 'ENABLE' : 'DISABLE',
      ContributorInsightsMode: mode || undefined,
    }),
};

/** @type {Setting<{TableClass: string}>} */
const TABLE_CLASS = {
  title: 'Table class',
  initial: { TableClass: 'STANDARD' },
  read: ({ table }) => ({ TableClass: table.TableClassSummary?.TableClass ?? 'STANDARD' }),
  summary: ({ TableClass }) => TABLE_CLASSES[TableClass],
  fields: (value, onChange) => [
    formOf(value, onChange).select('Table class', 'TableClass', TABLE_CLASSES),
    hint('Stator keeps this setting, and stores both classes in the same way.'),
  ],
  members: (value) => (value.TableClass === 'STANDARD' ? {} : value),
  write: updateTable,
};

/** @param {{usesKms: boolean, key: string}} value */
const encryptionMembers = ({ usesKms, key }) => ({
  SSESpecification: usesKms ? { Enabled: true, SSEType: 'KMS', KMSMasterKeyId: key || undefined } : { Enabled: false },
});

/** @type {Setting<{usesKms: boolean, key: string}>} */
const ENCRYPTION = {
  title: 'Encryption',
  initial: { usesKms: false, key: '' },
  read: ({ table: { SSEDescription } }) => ({
    usesKms: SSEDescription !== undefined,
    key: SSEDescription?.KMSMasterKeyArn ?? '',
  }),
  summary: ({ usesKms, key }) =>
    usesKms ? `KMS key name (not used to encrypt): ${visible(key || 'AWS managed key')}` : 'No KMS key',
  fields(value, onChange) {
    const form = formOf(value, onChange);
    return [
      form.checkbox('Name a KMS key', 'usesKms'),
      value.usesKms && form.text('Key ID, alias or ARN', 'key', { placeholder: 'alias/aws/dynamodb' }),
      hint('Stator keeps this setting, but does not encrypt with it. Encrypt the disks instead.'),
    ];
  },
  members: (value) => (value.usesKms ? encryptionMembers(value) : {}),
  write: async (subject, value, opened) =>
    (value.usesKms || opened.usesKms) && updateTable(subject, encryptionMembers(value)),
};

/** @type {Setting<{policy: string}>} */
const POLICY = {
  title: 'Resource-based policy',
  initial: { policy: '' },
  read: ({ table }) =>
    call('GetResourcePolicy', { ResourceArn: table.TableArn }).then(
      ({ Policy }) => ({ policy: Policy }),
      (error) => (isError(error, 'PolicyNotFoundException') ? { policy: '' } : Promise.reject(error)),
    ),
  summary: ({ policy }) => (policy.trim() ? 'Attached' : 'None'),
  fields: (value, onChange) => [
    formOf(value, onChange).lines('Policy as JSON (empty for none)', 'policy', 8),
    hint('The policy covers the table and its indexes, but not its stream.'),
  ],
  members: ({ policy }) => (policy.trim() ? { ResourcePolicy: policy } : {}),
  write: ({ table: { TableArn: ResourceArn } }, { policy }) =>
    policy.trim()
      ? call('PutResourcePolicy', { ResourceArn, Policy: policy })
      : call('DeleteResourcePolicy', { ResourceArn }),
};

/** @type {Setting<any>[]} */
export const SETTINGS = [
  CAPACITY,
  STREAM,
  TIME_TO_LIVE,
  RECOVERY,
  DELETION_PROTECTION,
  TAGS,
  INSIGHTS,
  WARM_THROUGHPUT,
  TABLE_CLASS,
  ENCRYPTION,
  POLICY,
];

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byCause } from '../site/cluster/causes.js';

const alarm = (Name, Subject, more = {}) => ({ Name, Subject, Node: 'a', Nodes: ['a'], Since: 100, ...more });
const rows = (...alarms) => byCause(alarms).map((cause) => [cause.title, ...cause.alarms.map((each) => each.Name)]);

test('all alarms about one node are one cause, and other faults stay apart', () => {
  assert.deepEqual(
    rows(
      alarm('CanaryFails', 'c'),
      alarm('CanaryBurnsSlowly', 'canary a at c, reads'),
      alarm('DiskLow', 'a'),
      alarm('DiskLow', 'b'),
      alarm('NodeUnheard', 'c'),
    ),
    [
      ['Node c is unreachable', 'NodeUnheard', 'CanaryFails', 'CanaryBurnsSlowly'],
      [undefined, 'DiskLow'],
      [undefined, 'DiskLow'],
    ],
  );
});

test('what follows from a lost quorum is one cause', () => {
  assert.deepEqual(
    rows(
      alarm('AvailabilityBurnsFast', 'service, reads'),
      alarm('NoQuorum', 'the control plane'),
      alarm('CanaryBurnsFast', 'canary a at a, writes'),
      alarm('NodeUnheard', 'b'),
    ),
    [
      ['No quorum', 'NoQuorum', 'AvailabilityBurnsFast', 'CanaryBurnsFast'],
      ['Node b is unreachable', 'NodeUnheard'],
    ],
  );
});

test('the same fault at two times is two causes', () => {
  assert.deepEqual(
    rows(alarm('NodeUnheard', 'c', { Since: 300, Until: 400 }), alarm('NodeUnheard', 'c', { Until: 200 })),
    [
      ['Node c was unreachable', 'NodeUnheard'],
      ['Node c was unreachable', 'NodeUnheard'],
    ],
  );
});

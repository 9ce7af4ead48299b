import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitsPlainJson, itemText, parseItem, preview } from '../site/items/values.js';
import { percent } from '../site/ui/format.js';
import { AWKWARD, PLAIN } from './awkward.js';

test('an item survives both notations', () => {
  assert.deepEqual(parseItem(itemText(AWKWARD, 'typed'), 'typed'), AWKWARD);
  assert.deepEqual(parseItem(itemText(PLAIN, 'plain'), 'plain'), PLAIN);
  assert.deepEqual(
    Object.keys(PLAIN).filter((name) => !fitsPlainJson(PLAIN[name])),
    ['nested'],
  );
  assert.ok(!fitsPlainJson({ L: [{ M: { deep: { SS: ['a'] } } }] }));
});

test('text that is no item is refused with its cause', () => {
  assert.throws(() => parseItem('{"a": 1, "a": 2}', 'plain'), /"a" is named twice/);
  assert.throws(() => parseItem('[1]', 'plain'), /An item is a JSON object/);
  assert.throws(() => parseItem('{"a": 1,}', 'plain'), SyntaxError);
  assert.throws(() => parseItem('{"a": {"L": [{"S": 1}]}}', 'typed'), /a\[0\]: S needs text in quotes/);
  assert.throws(() => parseItem('{"a": "b"}', 'typed'), /a needs one type/);
});

test('a preview is one short line in which every character shows', () => {
  assert.equal(preview({ S: 'a\u202eb\n' }), 'a\\u202eb\\n');
  assert.equal(preview({ S: 'x'.repeat(400_000) }).length, 301);
});

test('only a flawless record is 100 %', () => {
  assert.deepEqual([1, 0.99999999, 0.9999].map(percent), ['100 %', '99.9999 %', '99.99 %']);
});

// An item with all that editing, export and import could spoil, and all that a browser or a spreadsheet could run.

export const MARKUP = '<img src=x onerror=alert(1)><script>alert(2)</script>';

export const PLAIN = Object.fromEntries([
  ['id', { S: 'awkward' }],
  ['digits', { N: '12345678901234567890123456789012345678' }],
  ['fraction', { N: '-0.12345678901234567890123456789012345678' }],
  ['zip', { S: '007' }],
  ['formula', { S: '=HYPERLINK("http://example.test")' }],
  ['@header', { S: "'+1" }],
  [MARKUP, { S: MARKUP }],
  ['__proto__', { M: Object.fromEntries([['__proto__', { BOOL: true }]]) }],
  ['constructor', { S: '' }],
  ['controls', { S: 'a\u202eb\r\n"c",\\d\u0000\u2028\u{1f600}' }],
  [
    'nested',
    {
      L: [
        { NULL: true },
        { M: { S: { S: 'not a type' } } },
        { N: '99999999999999999999999999999999999999' },
        { L: [] },
      ],
    },
  ],
]);

export const AWKWARD = {
  ...PLAIN,
  photo: { B: 'AP8Q' },
  tags: { SS: ['a,"b"', 'c'] },
  sizes: { NS: ['1', '10000000000000000000000000000000000001'] },
  blobs: { BS: ['AA==', '/w=='] },
};

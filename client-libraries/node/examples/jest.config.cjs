const { withStator } = require('stator-db/jest');

module.exports = withStator({ seed: 'seed' }, { testMatch: ['**/*.test.cjs'] });

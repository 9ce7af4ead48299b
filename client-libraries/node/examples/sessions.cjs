// The application. Its client takes endpoint and key from the environment, and knows nothing of the tests.
const { DynamoDB } = require('@aws-sdk/client-dynamodb');

const client = new DynamoDB();

function logIn(id) {
  const expires = Math.floor(Date.now() / 1000) + 3600;
  return client.putItem({ TableName: 'sessions', Item: { id: { S: id }, expires: { N: String(expires) } } });
}

async function count() {
  return (await client.scan({ TableName: 'sessions' })).Count;
}

module.exports = { logIn, count };

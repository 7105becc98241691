// ioredis sends a script's body once for each connection, and then only its SHA, even inside MULTI.
const assert = require('node:assert/strict');
const readline = require('node:readline');
const Redis = require('ioredis');

async function main() {
  const redis = new Redis(Number(process.argv[2]), '127.0.0.1');
  redis.defineCommand('queued', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });
  redis.defineCommand('piped', { numberOfKeys: 1, lua: "return redis.call('INCRBY', KEYS[1], 1)" });
  let count = 0;
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const replies = [
      ...await redis.multi().queued('bull:count').queued('bull:count').exec(),
      ...await redis.pipeline().piped('bull:count').incr('bull:count').exec(),
    ];
    assert.deepEqual(replies, replies.map(() => [null, ++count]));
    console.log('ok');
  }
  process.exit(0);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});

// Bee-Queue loads the scripts that SCRIPT EXISTS reports as missing when it starts, and never sends them again.
const assert = require('node:assert/strict');
const Queue = require('bee-queue');
const rounds = require('./job-rounds');

const queue = new Queue('mail', { redis: { host: '127.0.0.1', port: Number(process.argv[2]) } });
// A failover disconnects a worker that is blocked at that moment. Bee-Queue reports this as an error, and pops again.
const isAbortedPop = (error) => error.name === 'AbortError' && error.command === 'BRPOPLPUSH';
queue.on('error', (error) => (rounds.isFailingOver() && isAbortedPop(error)) || rounds.onError(error));
queue.process(2, rounds.onJob);
queue.checkStalledJobs(2000, (error) => error && rounds.onError(error));
rounds.run(async ([first, ...rest]) => {
  await queue.createJob(first).save();
  assert.deepEqual([...await queue.saveAll(rest.map((data) => queue.createJob(data)))], []);
});

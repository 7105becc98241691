// A queue, a worker and a listener for events. Each job must run once, and no connection may report an error.
const assert = require('node:assert/strict');
const readline = require('node:readline');
const { Queue, QueueEvents, Worker } = require('bullmq');

const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function main() {
  const processed = [];
  const queue = new Queue('mail', { connection });
  const events = new QueueEvents('mail', { connection, lastEventId: '0' });
  const worker = new Worker('mail', async (job) => {
    processed.push(job.data.value);
    return 2 * job.data.value;
  }, { connection, concurrency: 2 });
  [queue, events, worker].forEach((emitter) => emitter.on('error', fail));

  let next = 0;
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const values = [next++, next++, next++];
    const options = [{}, { delay: 10 }, { priority: 1 }];
    const jobs = await queue.addBulk(values.map((value, i) => ({ name: 'send', data: { value }, opts: options[i] })));
    const results = await Promise.all(jobs.map((job) => job.waitUntilFinished(events, 60_000)));
    assert.deepEqual(results, values.map((value) => 2 * value));
    assert.deepEqual(processed.splice(0).sort((a, b) => a - b), values);
    assert.equal(await queue.getCompletedCount(), next);
    console.log('ok');
  }
  process.exit(0);
}

main().catch(fail);

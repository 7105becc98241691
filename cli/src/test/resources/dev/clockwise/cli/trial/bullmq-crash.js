// Adds jobs, completes some, and waits for an input line while the test kills a server. Every remaining job must then
// still exist, and run exactly once.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const readline = require('node:readline');
const { Queue, Worker } = require('bullmq');

const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };
const JOBS = 200;
const COMPLETED_BEFORE_CRASH = 50;

async function completeJobs(count) {
  const worker = new Worker('mail', null, { connection });
  const values = [];
  while (values.length < count) {
    const job = await worker.getNextJob('token');
    values.push(job.data.value);
    await job.moveToCompleted('sent', 'token', false);
  }
  await worker.close();
  return values;
}

async function main() {
  const queue = new Queue('mail', { connection, defaultJobOptions: { removeOnComplete: true } });
  const values = Array.from({ length: JOBS }, (_, i) => i);
  const jobs = await queue.addBulk(values.slice(0, JOBS / 2).map((value) => ({ name: 'send', data: { value } })));
  for (const value of values.slice(JOBS / 2)) jobs.push(await queue.add('send', { value }));
  assert.deepEqual(await completeJobs(COMPLETED_BEFORE_CRASH), values.slice(0, COMPLETED_BEFORE_CRASH));
  console.log('ready');

  await once(readline.createInterface({ input: process.stdin }), 'line');
  for (const [value, job] of jobs.entries()) {
    assert.equal((await queue.getJob(job.id))?.data.value, value < COMPLETED_BEFORE_CRASH ? undefined : value);
  }
  assert.deepEqual(await completeJobs(JOBS - COMPLETED_BEFORE_CRASH), values.slice(COMPLETED_BEFORE_CRASH));
  console.log('ok');
  process.exit(0);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});

// Runs one round for each input line: adds jobs, and waits until the worker has run every job that was accepted.
const assert = require('node:assert/strict');
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');

const TIMEOUT_MILLIS = 60_000;
const pending = new Set();
let failingOver = false;

function fail(error) {
  console.error(error);
  process.exit(1);
}

exports.onError = fail;

// Whether the input line of the current round is "failover".
exports.isFailingOver = () => failingOver;

exports.onJob = async (job) => {
  pending.delete(job.data.value) || fail(new Error(`job ${job.data.value} ran twice`));
};

exports.run = (addJobs) => (async () => {
  let next = 0;
  for await (const line of readline.createInterface({ input: process.stdin })) {
    failingOver = line === 'failover';
    const values = Array.from({ length: 5 }, () => next++);
    values.forEach((value) => pending.add(value));
    await addJobs(values.map((value) => ({ value })));
    for (const deadline = Date.now() + TIMEOUT_MILLIS; pending.size > 0; await sleep(10)) {
      assert.ok(Date.now() < deadline, `accepted jobs did not run: ${[...pending]}`);
    }
    console.log('ok');
  }
  process.exit(0);
})().catch(fail);

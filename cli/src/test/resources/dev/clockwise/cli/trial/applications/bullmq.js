// A BullMQ queue with plain, delayed and prioritized jobs. With the argument "work", it runs a worker.
const { appendFile } = require('node:fs/promises');
const readline = require('node:readline');
const { Queue, Worker } = require('bullmq');

const connection = { host: '127.0.0.1', port: Number(process.env.REDIS_PORT) };

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function produce() {
  const queue = new Queue('mail', { connection }).on('error', fail);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const id = Number(line.split(' ')[1]);
    await queue.add('record', { id }, [{}, { delay: 100 }, { priority: 1 }][id % 3]);
    console.log('ok null');
  }
}

if (process.argv.includes('work')) {
  const worker = new Worker('mail', (job) => appendFile(process.env.JOB_LOG, `${job.data.id}\n`), { connection });
  worker.on('error', fail);
  process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));
} else {
  produce();
}

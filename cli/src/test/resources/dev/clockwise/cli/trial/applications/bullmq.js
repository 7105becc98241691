// A BullMQ queue with plain, delayed and prioritized jobs. With the argument "work", it runs a worker.
const { appendFile } = require('node:fs/promises');
const { Queue, Worker } = require('bullmq');
const serveJobs = require('./serve-jobs');

const connection = { host: '127.0.0.1', port: Number(process.env.REDIS_PORT) };

if (process.argv.includes('work')) {
  const worker = new Worker('mail', (job) => appendFile(process.env.JOB_LOG, `${job.data.id}\n`), { connection });
  worker.on('error', console.error);
  process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));
} else {
  const queue = new Queue('mail', { connection }).on('error', console.error);
  serveJobs((id) => queue.add('record', { id }, [{}, { delay: 100 }, { priority: 1 }][id % 3]));
}

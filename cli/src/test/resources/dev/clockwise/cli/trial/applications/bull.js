// A Bull queue with plain and delayed jobs. With the argument "work", it runs a worker.
const { appendFile } = require('node:fs/promises');
const Queue = require('bull');
const serveJobs = require('./serve-jobs');

const queue = new Queue('video', `redis://127.0.0.1:${process.env.REDIS_PORT}`).on('error', console.error);

if (process.argv.includes('work')) {
  queue.process((job) => appendFile(process.env.JOB_LOG, `${job.data.id}\n`));
} else {
  serveJobs((id) => queue.add({ id }, id % 2 ? { delay: 100 } : {}));
}

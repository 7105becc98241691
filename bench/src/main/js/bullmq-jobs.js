// Adds and completes 3,000 jobs in one queue. Run by bench/scripts.
const { Queue, Worker } = require('bullmq');

const JOBS = 3000;
const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };

async function main() {
  const queue = new Queue('{mail}', { connection });
  for (let value = 0; value < JOBS; value++) {
    await queue.add('send', { value }, { removeOnComplete: 100 });
  }
  let completed = 0;
  const worker = new Worker('{mail}', async (job) => job.data.value, { connection, concurrency: 8 });
  await new Promise((resolve, reject) => {
    worker.on('completed', () => ++completed === JOBS && resolve());
    worker.on('error', reject);
  });
  await Promise.all([worker.close(), queue.close()]);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});

// Bull's addBulk calls a script by its SHA inside MULTI, and ignores the errors in the reply to EXEC.
const Queue = require('bull');
const rounds = require('./job-rounds');

const queue = new Queue('mail', {
  redis: { host: '127.0.0.1', port: Number(process.argv[2]) },
  settings: { stalledInterval: 2000, lockDuration: 60_000 },
});
queue.on('error', rounds.onError);
queue.process(2, rounds.onJob);
rounds.run((jobs) => queue.addBulk(jobs.map((data) => ({ data }))));

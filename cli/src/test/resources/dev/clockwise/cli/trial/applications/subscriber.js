// Publishes each ID with ioredis. With the argument "work", it subscribes instead.
const { appendFileSync } = require('node:fs');
const Redis = require('ioredis');
const serveJobs = require('./serve-jobs');

const redis = new Redis(Number(process.env.REDIS_PORT), '127.0.0.1');

if (process.argv.includes('work')) {
  redis.on('message', (channel, id) => appendFileSync(process.env.JOB_LOG, `${id}\n`));
  redis.subscribe('news');
} else {
  serveJobs((id) => redis.publish('news', id));
}

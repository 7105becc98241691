// A Socket.IO server that broadcasts each ID. With the argument "work", it has a client that receives them instead.
const { appendFileSync } = require('node:fs');
const http = require('node:http');
const { createAdapter } = require('@socket.io/redis-adapter');
const Redis = require('ioredis');
const { Server } = require('socket.io');
const { io } = require('socket.io-client');
const serveJobs = require('./serve-jobs');

const publisher = new Redis(Number(process.env.REDIS_PORT), '127.0.0.1');
const listener = http.createServer();
const server = new Server(listener, { adapter: createAdapter(publisher, publisher.duplicate()) });

listener.listen(0, '127.0.0.1', () => {
  if (process.argv.includes('work')) {
    const client = io(`http://127.0.0.1:${listener.address().port}`, { transports: ['websocket'] });
    client.on('news', (id) => appendFileSync(process.env.JOB_LOG, `${id}\n`));
  } else {
    serveJobs((id) => server.emit('news', id));
  }
});

// Runs five servers with one client each. Every client must receive each broadcast once, and be listed by fetchSockets().
const assert = require('node:assert/strict');
const { once } = require('node:events');
const http = require('node:http');
const readline = require('node:readline');
const { createAdapter } = require('@socket.io/redis-adapter');
const Redis = require('ioredis');
const { Server } = require('socket.io');
const { io } = require('socket.io-client');

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function start() {
  const [publisher, subscriber] = [0, 1].map(() => new Redis(Number(process.argv[2]), '127.0.0.1').on('error', fail));
  await Promise.all([once(publisher, 'ready'), once(subscriber, 'ready')]);
  const listener = http.createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const server = new Server(listener, { adapter: createAdapter(publisher, subscriber, { requestsTimeout: 60_000 }) });
  await subscriber.ping(); // answered after the adapter's subscriptions
  const client = io(`http://127.0.0.1:${listener.address().port}`, { transports: ['websocket'] });
  const received = [];
  client.on('news', (number) => received.push(number));
  await once(client, 'connect');
  return { server, client, received };
}

async function main() {
  const instances = await Promise.all(Array.from({ length: 5 }, start));
  const ids = instances.map(({ client }) => client.id).sort();

  let number = 0;
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const { server } = instances[++number % instances.length];
    const timer = setTimeout(() => fail(`broadcast ${number} was lost`), 60_000);
    const arrivals = instances.map(({ client }) => once(client, 'news'));
    server.emit('news', number);
    await Promise.all(arrivals);
    clearTimeout(timer);
    instances.forEach(({ received }) => assert.deepEqual(received.splice(0), [number]));
    assert.deepEqual((await server.fetchSockets()).map((socket) => socket.id).sort(), ids);
    console.log('ok');
  }
  process.exit(0);
}

main().catch(fail);

// The session store of Express. The client has no error listener, so a lost connection ends the process.
const { createHash } = require('node:crypto');
const readline = require('node:readline');
const { RedisStore } = require('connect-redis');
const { createClient } = require('redis');

const client = createClient({ url: `redis://127.0.0.1:${process.env.REDIS_PORT}` });
const store = new RedisStore({ client });
const sessionId = (id) => createHash('sha256').update(id).digest('base64url').slice(0, 32);

const handlers = {
  set: (cart, ...ids) => ids.map(sessionId).map((id) => store.set(id, { cookie: {}, cart })),
  get: (...ids) => ids.map(sessionId).map(async (id) => {
    const session = await store.get(id);
    if (session) await store.touch(id, session);
    return session?.cart;
  }),
  delete: (...ids) => ids.map(sessionId).map((id) => store.destroy(id)),
};

client.connect().then(async () => {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [verb, ...words] = line.split(' ');
    console.log('ok', JSON.stringify(await Promise.all(handlers[verb](...words))));
  }
});

// The cache miss and eviction scenes, which replay the results of commands run on a real Redis.
import { EXAMPLE_KEY, chosenKeyOr, keyLabel } from './chosen-key.js';
import { html, svg } from './lit-html.js';
import { during, eased, lerp, travel } from './motion.js';
import { badge, core, rows, sum } from './parts.js';
import { band, clockwiseDistance, pins, polarPoint, sectors, trail, zoom } from './ring.js';
import { NODES, STILL, fetchFrame, fetchLookup, keys, pointsOf } from './scenes.js';
import { curl, oneAtATime } from './server.js';
import { play } from './stage.js';

const D = NODES.get('D'), DATABASE = { colour: 'several', mark: 'DB' };
const ms = micros => html`${(micros / 1000).toFixed(micros < 1000 ? 2 : 0)}<small> ms</small>`;
const watch = port => `redis-cli -p ${port} monitor`;

/** Draws the database outside the ring. `travelled` is the request's progress toward it, from 0 to 1. */
const database = (turn, travelled) => svg`
  <path class="fair" d="M${polarPoint(turn, 219)}L${polarPoint(turn, 345)}" />
  <path class="trail" opacity=${Math.ceil(travelled)} d="M${polarPoint(turn, 219)}L${polarPoint(turn, lerp(219, 345, travelled))}" />
  <g class="pin several" transform="translate(${polarPoint(turn, 345)}) scale(${1.3 * zoom()})">
    <path class="drum" d="M-20-16v34a20 7 0 0 0 40 0v-34a20 7 0 0 0-40 0a20 7 0 0 0 40 0" /><text y="8">DB</text>
  </g>`;

export async function miss(request) {
  const run = () => request('run', { scene: 'miss' });
  let [frame, lookup, result] = await Promise.all([fetchFrame(request), fetchLookup(request, chosenKeyOr(EXAMPLE_KEY)), run()]);
  const owner = NODES.get(lookup.owner);
  // The router sends no text of a request to Redis, so its own key stands in for the reader's.
  const withChosenKey = command => command.replace(result.key, () => keyLabel(lookup.key, 10));
  const rerun = oneAtATime(async () => {
    result = await run();
    play();
  });
  return {
    ms: 8000,
    view(t) {
      // Each step takes a quarter of the scene: first the request, then the reply.
      const steps = result.steps.toSpliced(1, 0, { command: 'ask the database', micros: result.databaseMicros });
      const now = Math.min(3, Math.floor(4 * t)), travelled = travel(4 * t - now, .1, .6);
      const list = steps.map(({ command, reply, micros }, i) => {
        const done = eased(4 * t - i, i === 1 ? .1 : .6, .7);
        const name = done && i !== 1 ? `${withChosenKey(command)} → ${reply ?? 'nothing'}` : withChosenKey(command);
        return { node: { ...(i === 1 ? DATABASE : owner), name }, now: micros * done, hollow: i > now, text: done ? ms(micros * done) : '' };
      });
      const missed = ms(sum(list.slice(0, 3).map(row => row.now))), hit = list[3].now;
      return {
        title: html`First a miss, <br>then a hit.`,
        text: html`${badge(owner)} lacks ${keyLabel(lookup.key)}, so your program asks the slow database and stores the answer. Each key that moves costs such a miss.`,
        panel: html`
          ${rows(list, { full: result.databaseMicros, named: true, label: 'Commands', heads: ['Step and reply', 'time'] })}
          <p class="hint">Measured on a real Redis${lookup.key === result.key ? '' : `, with ${result.key} in place of your key`}.
            The database’s time is assumed. <button @click=${rerun}>Run it again</button></p>`,
        disc: {
          drawing: [
            band(frame.arcs, STILL, { pale: 1 }), keys(frame.keys, STILL, { pale: () => 1 }),
            sectors(STILL.pieces(frame.arcs.filter(arc => arc.after === owner && t > .65))),
            database(lookup.turn, now === 1 ? travelled : 0),
            trail(lookup.turn, lookup.turn + clockwiseDistance(lookup.turn, lookup.turns[0]) * (now === 1 ? 0 : travelled), 1),
            pins(pointsOf(frame, 'after').map(pin => ({ ...pin, size: pin.node === owner ? 1.25 : 1 }))),
          ],
          core: hit ? core('a hit takes', ms(hit), html`the miss took ${missed}`) : core('a miss takes', missed, 'so far'),
        },
        commands: [curl('page/run?scene=miss', ' -X POST'), watch(result.port)],
      };
    },
  };
}

export async function full(request) {
  const run = read => request('run', { scene: 'full', read });
  let result = await run(1);
  const names = Object.keys(result.before);
  const choose = oneAtATime(async name => {
    result = await run(names.indexOf(name) + 1);
    play(.2);
  });
  /** Draws a key's memory slot. `painted` (filling) and `out` (eviction) are progress values from 0 to 1. */
  const slot = (name, place, painted, pale, out) => {
    const turn = (place + .5) / names.length, half = .5 / names.length - .003, radius = 219 + 82 * out, thick = 43 - 14 * out;
    return svg`<g class="slot ${D.colour} ${out ? 'hollow' : pale > .5 ? 'pale' : ''}">
      ${sectors([{ node: D, from: turn - half, to: turn + lerp(-half, half, painted) }], [radius - thick, radius + thick], pale)}
      <text transform="translate(${polarPoint(turn, radius)}) rotate(${360 * (turn - Math.round(2 * turn) / 2)})">${painted > .6 ? name : ''}</text></g>`;
  };
  return {
    ms: 7000,
    pick: ({ turn }) => choose(names[Math.floor(turn * names.length)]),
    view(t) {
      const { before, after, read, added } = result, evicted = names.filter(name => !(name in after));
      const filled = travel(t, 0, .2) * names.length, used = eased(t, .32, .44), out = travel(t, .66, .8), entered = travel(t, .8, .96);
      const row = (id, now, was) => {
        const hollow = out && evicted.includes(id);
        const text = hollow ? html`<small>${was} → evicted</small>`
          : html`<small>${id === read && used ? `${was} → ` : ''}</small>${Math.round(now)}<small> s</small>`;
        return { node: { ...D, id, mark: id }, now: hollow ? 0 : now, was, hollow, text };
      };
      const list = names.map(id => ({ ...row(id, lerp(before[id], after[id] ?? before[id], used), before[id]), pressed: id === read }));
      list.push(entered ? row(added, after[added]) : { ...row(added, 0), hollow: true, text: '' });
      return {
        title: html`Memory is full. <br>One key must go.`,
        text: html`You read <b>${read}</b>, then add <b>${added}</b>. To make room, Redis evicts the key that was unused the longest.`,
        panel: html`
          ${rows(list, { full: before[names[0]], choose, verb: 'Read', label: 'Keys', heads: ['Key', 'unused for'] })}
          <p class="hint">The times are preset. Press a key to read it.</p>`,
        disc: {
          drawing: [
            names.map((name, i) => slot(name, i, during(filled, i, i + 1), name === read ? 0 : used, evicted.includes(name) ? out : 0)),
            slot(added, names.indexOf(evicted[0]), entered, 0, 0),
          ],
          core: out ? core('Redis evicts', evicted.join(' '), `unused for ${before[evicted[0]]} s`)
            : t > .52 ? core('no room for', added, 'the new key')
            : used ? core('you read', read, 'it is fresh again') : core('memory holds', Math.round(filled), 'keys of 1 MB'),
          caption: html`The memory of ${badge(D)}: a real Redis with allkeys-lru.`,
        },
        commands: [curl(`page/run?scene=full&read=${names.indexOf(read) + 1}`, ' -X POST'), watch(result.port)],
      };
    },
  };
}

// The scene on a hot key: requests pile up on its owner until the key is split into sub-keys.
import { html, svg } from './lit-html.js';
import { during, eased, lerp, travel } from './motion.js';
import { badge, core, count, rows, shareText, slider, sum } from './parts.js';
import { polarPoint, track } from './ring.js';
import { ALL, NODES, STILL, command, fetchFrame, keyCloud, keys } from './scenes.js';
import { oneAtATime } from './server.js';
import { play } from './stage.js';

const POINTS = 100, ORBIT = 268, HOT_RADIUS = 56;

/** Each divides the hot key's requests evenly, which keeps the displayed command short. */
const SUB_KEYS = [1, 2, 5, 10, 20, 50];

/** Returns a shell command that prints the key of each request for the hot key. */
const hotKeyLog = ({ key, hotRequests, parts }) => parts.length === 1
  ? `yes ${key} | head -${hotRequests}`
  : `for i in {1..${hotRequests / parts.length}}; do seq -f '${key}#%g#part' 0 ${parts.length - 1}; done`;

export async function hotKey(request) {
  let wanted = 20;
  const fetchLoad = subKeys => request('hotkey', { points: POINTS, subKeys });
  let [whole, split, owners] = await Promise.all([
    fetchLoad(1), fetchLoad(wanted), request('owners', { points: POINTS }), fetchFrame(request)]);
  const [origin] = whole.parts, keyCount = keyCloud.keys.length;
  const { owner: ownerWithOnePoint } = await request('walk', { key: whole.key });
  const owned = id => [...owners.after].filter(owner => owner === id).length;
  const follow = oneAtATime(async () => {
    split = await fetchLoad(wanted);
    play(.6);
  });
  const choose = subKeys => {
    wanted = subKeys;
    follow();
  };
  return {
    ms: 9000,
    view(t) {
      const heat = eased(t, .12, .32), divided = eased(t, .62, .85), spread = travel(t, .62, .85);
      const load = t < .6 ? whole : split, isSplit = load.parts.length > 1;
      const served = ALL.map(id => lerp(lerp(owned(id), whole.served[id], heat), split.served[id], divided)), total = sum(served);
      const list = ALL.map((id, i) => ({ node: NODES.get(id), now: served[i] / total, line: 1 / ALL.length, text: shareText(served[i] / total) }));
      const busiest = list.reduce((most, row) => row.now > most.now ? row : most);
      // The area of a circle is proportional to its requests.
      const radius = HOT_RADIUS * Math.sqrt(heat / lerp(1, load.parts.length, spread));
      const circles = (spread ? load : whole).parts.map(({ node, turn }) => svg`
        <circle class="hot-key ${NODES.get(spread > .5 ? node : origin.node).colour}" r=${radius.toFixed(1)}
          transform="translate(${polarPoint(lerp(origin.turn, turn, spread), ORBIT)})" />`);
      const partsOfBusiest = load.parts.filter(part => part.node === busiest.node.id).length;
      return {
        title: html`One hot key, <br>one busy node.`,
        text: 'Consistent hashing balances keys, not traffic. Cache a hot key, read its replicas, or split it, as here.',
        panel: html`
          ${slider(`Split ${whole.key} into sub-keys`, SUB_KEYS, t < .6 ? 1 : wanted, choose)}
          ${rows(list, { full: .65, heads: [`Share of ${count(Math.round(total))} requests, counted`, 'now'] })}
          <p class="hint">${isSplit
            ? `Sub-keys land by chance (${partsOfBusiest} of ${load.parts.length} on ${busiest.node.id}), so more of them can be worse.`
            : `With ${POINTS} points for each node, ${whole.key} is on ${origin.node}. With one, it was on ${ownerWithOnePoint}.`}</p>`,
        disc: {
          drawing: [track, keys(owners, STILL, { pale: () => during(t, .08, .2) }), circles],
          core: core(html`${badge(busiest.node)} serves`, shareText(busiest.now), 'of all requests'),
          caption: !heat ? 'Each key gets one request.'
            : `${isSplit ? `${load.parts.length} sub-keys share` : `${whole.key} gets`} ${count(whole.hotRequests)} more requests.`,
        },
        commands: [command('balance', ALL, POINTS, `--keys <(seq -f user:%g 0 ${keyCount - 1}${heat ? `; ${hotKeyLog(load)}` : ''})`)],
      };
    },
  };
}

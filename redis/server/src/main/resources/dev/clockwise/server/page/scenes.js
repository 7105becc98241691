// The lesson's scenes on the ring itself. Each function fetches its data and returns a scene as defined in stage.js.
import { EXAMPLE_KEY, MAX_KEY_BYTES, byteLength, chosenKeyOr, keyLabel, rememberKey, typedKey } from './chosen-key.js';
import { html, nothing } from './lit-html.js';
import { during, eased, lerp, reducedMotion, travel } from './motion.js';
import { CHANGE, badge, core, count, nodeStyles, percent, plural, rows, shareText, shellQuote, slider } from './parts.js';
import { BAND, KeyCloud, Sweep, arcsOf, band, circled, clockwiseDistance, hand, moves, pins, sectors, track, trail, zoom } from './ring.js';
import { oneAtATime } from './server.js';
import { play, stop } from './stage.js';

export const ALL = [...'ABCDE'];
export const NODES = nodeStyles(ALL), STILL = new Sweep(0);
const named = id => badge(NODES.get(id));
export const without = id => ALL.filter(item => item !== id);
export const command = (verb, nodes, points, more = '') =>
  `clockwise ${verb} --nodes ${nodes} --placement lesson --points ${points} ${more}`.trim();

/** The sample keys. Initialized when the first frame is loaded. */
export let keyCloud;

/** Fetches a change of the lesson's ring, and attaches each node's display style. */
export async function fetchFrame(request, query) {
  const [frame, keys] = await Promise.all([request('frame', query), keyCloud ?? request('keys')]);
  keyCloud ??= new KeyCloud(keys.turns);
  const nodes = frame.nodes.map(item => ({ ...item, node: NODES.get(item.id) }));
  return { ...frame, nodes, arcs: arcsOf(frame, index => nodes[index].node) };
}

/** Fetches the lookup of a key. The answer has the key as it was given. */
export const fetchLookup = async (request, key, query) => ({ ...await request('walk', { key, ...query }), key });

const explain = (key, points, options = '') =>
  command('explain', ALL, points, options + (key.startsWith('-') ? '-- ' : '') + shellQuote(key));

export const pointsOf = (frame, side) => frame.points[side].map(({ node, turn }) => ({ node: NODES.get(node), turn }));

/** Draws the keys during a transition. A key switches color abruptly, because a blend would match no node. */
export function keys(owners, sweep, { pale = () => 0, lift = 0 }) {
  return keyCloud.draw(owners, key => {
    const before = owners.before[key.number], after = owners.after[key.number];
    if (before === after) return { node: NODES.get(before), pale: pale(key), size: 1, lift: 0 };
    const passed = sweep.passed(key.turn), size = reducedMotion ? 1 : 1 + 2 * passed * (1 - passed);
    return { node: NODES.get(passed > .5 ? after : before), pale: sweep.fade, size, lift };
  });
}

export async function arrival(request) {
  const change = { nodes: without('E'), nodesAfter: ALL };
  const [frame, modulo] = await Promise.all([fetchFrame(request, change), request('modulo', change)]);
  const start = frame.arcs.find(moves).from;
  const moving = owners => keyCloud.keys.filter(key => owners.before[key.number] !== owners.after[key.number]);
  const byModulo = moving(modulo), byRing = moving(frame.keys);
  const describeMove = ({ before, after }, { number }) =>
    before[number] === after[number] ? `stays on ${after[number]}` : `${before[number]} → ${after[number]}`;
  return {
    ms: 5200,
    view(t, pointer) {
      const arrived = during(t, .1, .2), lift = 7 * travel(t, .9, 1);
      const sweep = new Sweep(reducedMotion ? during(t, .4, .6) : lerp(eased(t, .22, .88), during(t, .22, .88), .5), start);
      const pale = key => sweep.passed(key.turn);
      const near = pointer && keyCloud.under(pointer), key = near?.touched && near.key;
      const marks = [hand(start + sweep.painted, during(t, .2, .23) - during(t, .88, .94)), circled(key)];
      const counted = (rule, moved) =>
        core(rule, moved.filter(item => sweep.passed(item.turn) > .5).length, `of ${count(keyCloud.keys.length)} keys move`);
      const nodes = pointsOf(frame, 'after').map(pin => ({ ...pin, shown: pin.node.id === 'E' ? arrived : 1 }));
      return {
        title: 'A fifth node arrives.',
        text: 'Each dot is a key, in the colour of its node (server). Bright keys must move, pale ones stay.',
        twin: {
          drawing: [track, keys(modulo, sweep, { pale }), marks],
          core: counted(`hash mod ${arrived > .5 ? 5 : 4}`, byModulo),
          caption: 'Modulo hashing: most remainders change.',
        },
        disc: {
          drawing: [band(frame.arcs, sweep, { pale: during(t, .8, .95), lift }), keys(frame.keys, sweep, { pale, lift }), marks, pins(nodes)],
          core: counted('the ring', byRing),
          caption: html`Consistent hashing: ${named('E')} takes just one arc.`,
        },
        tip: key && `${key.name} · mod: ${describeMove(modulo, key)} · ring: ${describeMove(frame.keys, key)}`,
        commands: [command('plan', without('E'), 1, '--add E --keys <(seq -f user:%g 0 999)')],
      };
    },
  };
}

export async function key(request) {
  let [frame, lookup] = await Promise.all([fetchFrame(request), fetchLookup(request, chosenKeyOr(EXAMPLE_KEY))]);
  let handFrom = 0, handAt = 0;
  const follow = oneAtATime(async key => {
    [lookup, handFrom] = [await fetchLookup(request, key), handAt];
    scene.ms = 2200;
    play(.1);
  });
  const choose = text => {
    rememberKey(text);
    stop();
    if (byteLength(typedKey) <= MAX_KEY_BYTES) follow(typedKey);
  };
  const scene = {
    ms: 4200,
    pick: pointer => choose(keyCloud.under(pointer).key.name),
    view(time) {
      // Without an answer for the text in the field, the scene stands at its start and names no owner.
      const typed = typedKey ?? EXAMPLE_KEY, isAnswered = lookup.key === typed, t = isAnswered ? time : .1;
      const owner = NODES.get(lookup.owner), pale = during(t, 0, .1), unlit = pale - during(t, .82, .95);
      const walked = lookup.turn + clockwiseDistance(lookup.turn, lookup.turns[0]) * travel(t, .46, .84);
      const owned = arc => arc.after === owner;
      if (isAnswered) handAt = lerp(handFrom, lookup.turn, travel(t, .1, .36));
      return {
        title: 'Every key has its place.',
        text: 'A hash turns each name into a place on the ring, for keys and for nodes. A key walks clockwise, and the first node it meets keeps it.',
        panel: html`
          <label class="label" for="typed">Type any key</label>
          <input class="field ${typed.length > 14 ? 'long' : ''}" id="typed" .value=${typed} autocomplete="off"
            autocapitalize="off" spellcheck="false" @input=${event => choose(event.target.value)}>
          <dl>
            <div><dt class="label">hash</dt><dd>${isAnswered ? lookup.position : '–'}</dd></div>
            <div><dt class="label">place</dt><dd>${isAnswered ? `${percent(lookup.turn, 2)} %` : '–'}</dd></div>
          </dl>
          <p class="hint" role="status">${byteLength(typed) > MAX_KEY_BYTES
            ? `This key has ${count(byteLength(typed))} bytes, and the page takes ${count(MAX_KEY_BYTES)}. Shorten it, or use clockwise explain.`
            : nothing}</p>`,
        disc: {
          drawing: [
            sectors(STILL.pieces(frame.arcs.filter(arc => !owned(arc))), BAND, pale),
            sectors(STILL.pieces(frame.arcs.filter(owned)), BAND, unlit),
            keys(frame.keys, STILL, { pale: item => frame.keys.after[item.number] === owner.id ? unlit : pale }),
            hand(handAt, during(t, 0, .1) - during(t, .4, .48)),
            trail(lookup.turn, walked, during(t, .34, .42)),
            pins(pointsOf(frame, 'after').map(pin => ({ ...pin, size: pin.node === owner ? 1 + .25 * travel(t, .82, .92) : 1 }))),
          ],
          core: !isAnswered ? core('', '?', '')
            : t < .84 ? core('', html`${percent(handAt, 0)}<small> %</small>`, 'of the way round')
            : html`${badge(owner, 'big')} <span class="what">keeps it</span>`,
        },
        commands: isAnswered ? [explain(typed, 1)] : [],
      };
    },
  };
  return scene;
}

/** Returns the bar chart rows of a change in progress. Once it has `begun`, they include the previous shares. */
function shareRows(frame, done, { begun, chosen, lines }) {
  return frame.nodes.map(({ node, before, after }) => {
    const now = lerp(before.share, after?.share ?? 0, done), stopped = begun && !after;
    const was = begun && before.share !== after?.share ? before.share : undefined;
    return {
      node, now, was, hollow: stopped, pressed: node.id === chosen,
      line: lines && !stopped ? lerp(before.asked, after?.asked ?? 0, done) : 0,
      text: stopped ? html`<small>${percent(was)} → stopped</small>` : shareText(now, was),
    };
  });
}

export async function loss(request) {
  let frame = await fetchFrame(request, { nodesAfter: without('C') });
  const choose = oneAtATime(async id => {
    frame = await fetchFrame(request, { nodesAfter: without(id) });
    play(.08);
  });
  return {
    ms: 3800,
    view(t) {
      const { from, to, before: lost, after: successor } = frame.arcs.find(moves);
      const done = eased(t, .32, .78), sweep = new Sweep(done, from, to - from);
      const begun = t > .1, pale = during(t, .15, .3), lift = 9 * travel(t, .18, .3);
      const { before, after } = frame.nodes.find(item => item.node === successor), last = after.share / before.share;
      const nodes = pointsOf(frame, 'before').map(pin =>
        ({ ...pin, hollow: begun && pin.node === lost, size: pin.node === successor ? 1 + .25 * travel(t, .32, .78) : 1 }));
      return {
        title: html`${badge(lost)} stops. <br>${badge(successor)} takes everything.`,
        text: html`All keys of ${badge(lost)} now belong to the next node. Could one of your servers take so much more?`,
        panel: html`
          ${rows(shareRows(frame, done, { begun, chosen: lost.id }), { full: .56, choose, verb: 'Stop', heads: ['Share of the ring, exact', CHANGE] })}
          <p class="hint">Press another node to stop it.</p>`,
        disc: {
          drawing: [band(frame.arcs, sweep, { pale, lift }), keys(frame.keys, sweep, { pale: () => pale, lift }), pins(nodes, { choose })],
          core: core(html`${badge(successor)} now has`, `${lerp(1, last, done).toFixed(last >= 10 ? 0 : last < 1.05 ? 2 : 1)}×`, 'as many keys'),
        },
        commands: [command('balance', ALL, 1), command('balance', without(lost.id), 1)],
      };
    },
  };
}

/** Draws a change of many small arcs, which are raised by `out` (0 to 1) and recolored in one revolution. */
function scattered(frame, done, out) {
  const sweep = new Sweep(done, frame.arcs[0].from);
  const stopped = frame.nodes.find(item => !item.after)?.node;
  const marks = (side, shown) => pins(pointsOf(frame, side).map(pin =>
    ({ ...pin, shown: shown(sweep.passed(pin.turn)), hollow: pin.node === stopped, size: zoom() > 1 ? .8 : 1 })));
  return [
    band(frame.arcs, sweep, { pale: out, lift: 5 * (reducedMotion ? Math.round(out) : out) }),
    keys(frame.keys, sweep, { pale: () => out }),
    stopped ? marks('before', () => 1) : [marks('before', () => 1 - during(done, 0, .1)), marks('after', passed => passed * during(done, .1, .15))],
  ];
}

/** Fetches a change between two settings of { points, stopped }, with shares counted from sample keys. */
async function countedChange(request, from, to, start, end) {
  const [before, after] = [from, to].map(({ points, stopped }) => ({ nodes: without(stopped), points }));
  const [frame, was, is] = await Promise.all([
    fetchFrame(request, { ...before, nodesAfter: after.nodes, pointsAfter: after.points }), request('count', before), request('count', after)]);
  for (const item of frame.nodes) {
    item.before = { asked: 0, ...item.before, share: (was.owned[item.id] ?? 0) / was.keys };
    if (item.after) item.after.share = is.owned[item.id] / is.keys;
  }
  return { frame, from, to, start, end, counted: is.keys, heirs: new Set(frame.arcs.filter(moves).map(arc => arc.after)).size };
}

export async function points(request) {
  let script = await Promise.all([
    countedChange(request, { points: 1 }, { points: 3 }, .08, .2),
    countedChange(request, { points: 3 }, { points: 10 }, .32, .42),
    countedChange(request, { points: 10 }, { points: 100 }, .48, .6),
    countedChange(request, { points: 100 }, { points: 100, stopped: 'C' }, .72, .98),
  ]);
  let shown, wanted;
  // A change by the user replaces the scripted sequence.
  const follow = oneAtATime(async to => {
    script = [await countedChange(request, to.stopped ? { points: to.points } : shown, to, 0, 1)];
    scene.ms = to.stopped ? 1800 : 700;
    play();
  });
  const want = setting => {
    wanted = setting;
    stop();
    follow(setting);
  };
  const choose = id => want({ points: (wanted ?? shown).points, stopped: id === (wanted ?? shown).stopped ? undefined : id });
  const scene = {
    ms: 11000,
    view(t) {
      const { frame, from, to, start, end, counted, heirs } = script.findLast(item => item.start <= t) ?? script[0];
      const part = during(t, start, end), done = eased(part, to.stopped ? .25 : 0, 1);
      const { points, stopped } = shown = done > .5 || to.stopped ? to : { points: from.points };
      if (wanted === to && shown === to) wanted = undefined;
      const balance = nodes => command('balance', nodes, points, '--keys <(seq -f user:%g 0 99999)');
      return {
        title: html`More points, <br>fairer shares.`,
        text: 'Put each node on the ring at many points (virtual nodes), not one. Then it has many neighbours. When it stops, they all help.',
        panel: html`
          ${slider('Points for each node', [1, 3, 10, 30, 100, 300, 1000], (wanted ?? shown).points, points => want({ points }))}
          ${rows(shareRows(frame, done, { begun: !!stopped, chosen: stopped, lines: true }), {
            full: .56, choose, verb: 'Stop', heads: [`Share of ${count(counted)} keys, counted`, stopped ? CHANGE : 'now'] })}
          <p class="hint">The line is an even share.</p>`,
        disc: {
          drawing: scattered(frame, done, stopped ? eased(part, 0, .2) : 0),
          core: stopped
            ? core(html`${named(stopped)}’s keys go to`, heirs, heirs > 1 ? 'nodes' : 'node')
            : core('each node has', count(points), points > 1 ? 'points' : 'point'),
        },
        commands: stopped ? [balance(ALL), balance(without(stopped))] : [balance(ALL)],
      };
    },
  };
  return scene;
}

export async function weight(request) {
  const POINTS = 100, doubled = id => ALL.map(item => item === id ? `${id}=2` : item);
  const change = async id => ({ chosen: id, frame: await fetchFrame(request, { nodesAfter: doubled(id), points: POINTS }) });
  let { chosen, frame } = await change('E');
  const choose = oneAtATime(async id => {
    ({ chosen, frame } = await change(id));
    play(.08);
  });
  return {
    ms: 4200,
    view(t) {
      const done = eased(t, .3, .9), list = shareRows(frame, done, { begun: t > .1, chosen, lines: true });
      return {
        title: html`Twice the weight, <br>twice the points.`,
        text: html`${named(chosen)} gets ${2 * POINTS} points, the others keep ${POINTS}. It takes a little from everyone. No other key moves.`,
        panel: html`
          ${rows(list, { full: .4, choose, verb: 'Double', heads: ['Share of the ring, exact', CHANGE] })}
          <p class="hint">The line is a fair share. Press a node to double it.</p>`,
        disc: {
          drawing: scattered(frame, done, eased(t, .12, .26)),
          core: core(html`${named(chosen)} now has`, shareText(list.find(row => row.pressed).now), 'of all keys'),
        },
        commands: [command('balance', ALL, POINTS), command('balance', doubled(chosen), POINTS)],
      };
    },
  };
}

export async function copies(request) {
  // The walk of the example key meets a node twice.
  const POINTS = 3, KEY = chosenKeyOr('user:991'), VERDICTS = { owner: 'owner', copy: 'copy', 'same-node': 'met before' };
  let wanted = 3;
  const walk = () => fetchLookup(request, KEY, { points: POINTS, copies: wanted });
  let [frame, lookup] = await Promise.all([fetchFrame(request, { points: POINTS }), walk()]);
  const follow = oneAtATime(async () => {
    lookup = await walk();
    play(.12);
  });
  const choose = number => {
    wanted = number;
    follow();
  };
  return {
    ms: 5200,
    view(t) {
      const taken = during(t, .12, .95) * lookup.walk.length, pale = during(t, 0, .12);
      const steps = lookup.walk.map(({ node, verdict }, i) => ({
        node: NODES.get(node), verdict, turn: lookup.turn + clockwiseDistance(lookup.turn, lookup.turns[i]),
        hollow: verdict === 'same-node', shown: during(taken, i + .55, i + .9), size: zoom() > 1 ? 1 : 1.2,
      }));
      const reached = steps.reduce((turn, step, i) => lerp(turn, step.turn, travel(taken, i, i + .65)), lookup.turn);
      const met = steps.filter(step => step.shown), held = met.filter(step => !step.hollow).length;
      return {
        title: html`Want replicas? <br>Keep walking.`,
        text: `A node that stops loses its data. So ${keyLabel(KEY)} walks on until it has met ${plural(lookup.owners.length, 'node')}, and each keeps it. A node counts only once.`,
        panel: html`
          ${slider('Replicas (copies)', [1, 2, 3, 4, 5], wanted, choose)}
          <ol class="steps">${met.map(({ node, hollow, verdict, shown }) => html`
            <li class=${hollow ? 'skipped' : nothing} .style=${`opacity:${shown}`}>${badge(node, hollow ? 'hollow' : '')} ${VERDICTS[verdict]}</li>`)}
          </ol>`,
        disc: {
          drawing: [band(frame.arcs, STILL, { pale }), keys(frame.keys, STILL, { pale: () => pale }),
            trail(lookup.turn, reached, during(t, .02, .1)), pins(steps)],
          core: core('', held, held === 1 ? 'node keeps it' : 'nodes keep it'),
          caption: `Here each node has ${POINTS} points.`,
        },
        commands: [explain(KEY, POINTS, `-n ${lookup.owners.length} `)],
      };
    },
  };
}

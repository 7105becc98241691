// The first six scenes on the lesson's ring. Each asks the server for its facts and returns a scene, as stage.js describes it.
import { html, nothing } from './lit-html.js';
import { calm, during, eased, mix, travel } from './motion.js';
import { CHANGE, badge, core, count, looks, percent, plural, quoted, rows, shareText, slider } from './parts.js';
import { BAND, Swarm, Sweep, ahead, band, circled, hand, moves, pins, sectors, track, trail, zoom } from './ring.js';
import { oneAtATime } from './server.js';
import { play, stop } from './stage.js';

export const ALL = [...'ABCDE'];
export const NODES = looks(ALL), STILL = new Sweep(0);
const named = id => badge(NODES.get(id));
export const without = id => ALL.filter(each => each !== id);
export const command = (verb, nodes, points, more = '') =>
  `clockwise ${verb} --nodes ${nodes} --placement lesson --points ${points} ${more}`.trim();

/** The drawn keys. They are there once a frame has come. */
export let swarm;
let firstWalk;

/** A change of the lesson's ring, with the look of a node wherever the server names one. */
export async function frameOf(ask, query) {
  const [frame, keys] = await Promise.all([ask('frame', query), swarm ?? ask('keys')]);
  swarm ??= new Swarm(keys.turns);
  const nodes = frame.nodes.map(each => ({ ...each, node: NODES.get(each.id) }));
  const arcs = frame.arcs.map(arc => ({ ...arc, before: nodes[arc.before].node, after: nodes[arc.after].node }));
  return { ...frame, nodes, arcs };
}

/** The plain ring, and the way of user:42 on it. Two scenes share them. */
export const plainWalk = async ask => firstWalk ??= await Promise.all([frameOf(ask, {}), ask('walk', { key: 'user:42' })]);

export const pointsOf = (frame, side) => frame.points[side].map(({ node, turn }) => ({ node: NODES.get(node), turn }));

/** The keys during a sweep. A key flips and swells. It never blends, because a mixed colour would name no node. */
export function keys(owners, sweep, { pale = () => 0, lift = 0 }) {
  return swarm.draw(owners, key => {
    const before = owners.before[key.number], after = owners.after[key.number];
    if (before === after) return { node: NODES.get(before), pale: pale(key), size: 1, lift: 0 };
    const passed = sweep.passed(key.turn), size = calm ? 1 : 1 + 2 * passed * (1 - passed);
    return { node: NODES.get(passed > .5 ? after : before), pale: sweep.fade, size, lift };
  });
}

export async function arrival(ask) {
  const change = { nodes: without('E'), nodesAfter: ALL };
  const [frame, modulo] = await Promise.all([frameOf(ask, change), ask('modulo', change)]);
  const start = frame.arcs.find(moves).from;
  const moving = owners => swarm.keys.filter(key => owners.before[key.number] !== owners.after[key.number]);
  const byModulo = moving(modulo), byRing = moving(frame.keys);
  const fate = ({ before, after }, { number }) =>
    before[number] === after[number] ? `stays on ${after[number]}` : `${before[number]} → ${after[number]}`;
  return {
    ms: 5200,
    view(t, pointer) {
      const arrived = during(t, .1, .2), lift = 7 * travel(t, .9, 1);
      const sweep = new Sweep(calm ? during(t, .4, .6) : mix(eased(t, .22, .88), during(t, .22, .88), .5), start);
      const pale = key => sweep.passed(key.turn);
      const near = pointer && swarm.under(pointer), key = near?.touched && near.key;
      const marks = [hand(start + sweep.painted, during(t, .2, .23) - during(t, .88, .94)), circled(key)];
      const counted = (rule, moved) =>
        core(rule, moved.filter(each => sweep.passed(each.turn) > .5).length, `of ${count(swarm.keys.length)} keys move`);
      const nodes = pointsOf(frame, 'after').map(pin => ({ ...pin, shown: pin.node.id === 'E' ? arrived : 1 }));
      return {
        title: 'A fifth node arrives.',
        text: 'Each dot is a key, in the colour of its node (server). Bright keys must move, pale ones stay.',
        twin: {
          drawing: [track, keys(modulo, sweep, { pale }), marks],
          core: counted(`hash mod ${arrived > .5 ? 5 : 4}`, byModulo),
          caption: 'The remainder picks the node. Most remainders change.',
        },
        disc: {
          drawing: [band(frame.arcs, sweep, { pale: during(t, .8, .95), lift }), keys(frame.keys, sweep, { pale, lift }), marks, pins(nodes)],
          core: counted('the ring', byRing),
          caption: html`Consistent hashing: ${named('E')} takes just one arc.`,
        },
        tip: key && `${key.name} · mod: ${fate(modulo, key)} · ring: ${fate(frame.keys, key)}`,
        commands: [command('plan', without('E'), 1, '--add E --keys <(seq -f user:%g 0 999)')],
      };
    },
  };
}

export async function key(ask) {
  let [frame, way] = await plainWalk(ask);
  let typed = way.key, handFrom = 0, handAt = 0;
  const follow = oneAtATime(async () => {
    [way, handFrom] = [await ask('walk', { key: typed.toWellFormed() }), handAt];
    scene.ms = 2200;
    play(.1);
  });
  const choose = text => {
    typed = text;
    follow();
  };
  const scene = {
    ms: 4200,
    pick: pointer => choose(swarm.under(pointer).key.name),
    view(t) {
      const owner = NODES.get(way.owner), pale = during(t, 0, .1), unlit = pale - during(t, .82, .95);
      const walked = way.turn + ahead(way.turn, way.turns[0]) * travel(t, .46, .84);
      const owned = arc => arc.after === owner;
      handAt = mix(handFrom, way.turn, travel(t, .1, .36));
      return {
        title: 'Every key has its place.',
        text: 'A hash turns each name into a place on the ring, for keys and for nodes. A key walks clockwise, and the first node it meets keeps it.',
        panel: html`
          <label class="label" for="typed">Type any key</label>
          <input class="field ${typed.length > 14 ? 'long' : ''}" id="typed" .value=${typed} maxlength="100" autocomplete="off"
            autocapitalize="off" spellcheck="false" @input=${event => choose(event.target.value)}>
          <dl>
            <div><dt class="label">hash</dt><dd>${way.position}</dd></div>
            <div><dt class="label">place</dt><dd>${percent(way.turn, 2)} %</dd></div>
          </dl>`,
        disc: {
          drawing: [
            sectors(STILL.pieces(frame.arcs.filter(arc => !owned(arc))), BAND, pale),
            sectors(STILL.pieces(frame.arcs.filter(owned)), BAND, unlit),
            keys(frame.keys, STILL, { pale: each => frame.keys.after[each.number] === owner.id ? unlit : pale }),
            hand(handAt, during(t, 0, .1) - during(t, .4, .48)),
            trail(way.turn, walked, during(t, .34, .42)),
            pins(pointsOf(frame, 'after').map(pin => ({ ...pin, size: pin.node === owner ? 1 + .25 * travel(t, .82, .92) : 1 }))),
          ],
          core: t < .84
            ? core('', html`${percent(handAt, 0)}<small> %</small>`, 'of the way round')
            : html`${badge(owner, 'big')} <span class="what">keeps it</span>`,
        },
        commands: [command('explain', ALL, 1, (way.key.startsWith('-') ? '-- ' : '') + quoted(way.key))],
      };
    },
  };
  return scene;
}

/** The rows of a change that is partly done. Once it has `begun`, they also show what each node had. */
function shareRows(frame, done, { begun, chosen, lines }) {
  return frame.nodes.map(({ node, before, after }) => {
    const now = mix(before.share, after?.share ?? 0, done), stopped = begun && !after;
    const was = begun && before.share !== after?.share ? before.share : undefined;
    return {
      node, now, was, hollow: stopped, pressed: node.id === chosen,
      line: lines && !stopped ? mix(before.asked, after?.asked ?? 0, done) : 0,
      text: stopped ? html`<small>${percent(was)} → stopped</small>` : shareText(now, was),
    };
  });
}

export async function loss(ask) {
  let frame = await frameOf(ask, { nodesAfter: without('C') });
  const choose = oneAtATime(async id => {
    frame = await frameOf(ask, { nodesAfter: without(id) });
    play(.08);
  });
  return {
    ms: 3800,
    view(t) {
      const { from, to, before: lost, after: heir } = frame.arcs.find(moves);
      const done = eased(t, .32, .78), sweep = new Sweep(done, from, to - from);
      const begun = t > .1, pale = during(t, .15, .3), lift = 9 * travel(t, .18, .3);
      const { before, after } = frame.nodes.find(each => each.node === heir), last = after.share / before.share;
      const nodes = pointsOf(frame, 'before').map(pin =>
        ({ ...pin, hollow: begun && pin.node === lost, size: pin.node === heir ? 1 + .25 * travel(t, .32, .78) : 1 }));
      return {
        title: html`${badge(lost)} stops. <br>${badge(heir)} takes everything.`,
        text: html`All keys of ${badge(lost)} now belong to the next node. Could one of your servers take so much more?`,
        panel: html`
          ${rows(shareRows(frame, done, { begun, chosen: lost.id }), { full: .56, choose, verb: 'Stop', heads: ['Share of the ring, exact', CHANGE] })}
          <p class="hint">Press another node to stop it.</p>`,
        disc: {
          drawing: [band(frame.arcs, sweep, { pale, lift }), keys(frame.keys, sweep, { pale: () => pale, lift }), pins(nodes, { choose })],
          core: core(html`${badge(heir)} now has`, `${mix(1, last, done).toFixed(last >= 10 ? 0 : last < 1.05 ? 2 : 1)}×`, 'as many keys'),
        },
        commands: [command('balance', ALL, 1), command('balance', without(lost.id), 1)],
      };
    },
  };
}

/** Many small arcs change. They stand out by `out`, from 0 to 1, and are repainted once round. */
function scattered(frame, done, out) {
  const sweep = new Sweep(done, frame.arcs[0].from);
  const stopped = frame.nodes.find(each => !each.after)?.node;
  const marks = (side, shown) => pins(pointsOf(frame, side).map(pin =>
    ({ ...pin, shown: shown(sweep.passed(pin.turn)), hollow: pin.node === stopped, size: zoom() > 1 ? .8 : 1 })));
  return [
    band(frame.arcs, sweep, { pale: out, lift: 5 * (calm ? Math.round(out) : out) }),
    keys(frame.keys, sweep, { pale: () => out }),
    stopped ? marks('before', () => 1) : [marks('before', () => 1 - during(done, 0, .1)), marks('after', passed => passed * during(done, .1, .15))],
  ];
}

/** A change between two settings of { points, stopped }. Its shares are counted over many keys. */
async function countedChange(ask, from, to, start, end) {
  const [before, after] = [from, to].map(({ points, stopped }) => ({ nodes: without(stopped), points }));
  const [frame, was, is] = await Promise.all([
    frameOf(ask, { ...before, nodesAfter: after.nodes, pointsAfter: after.points }), ask('count', before), ask('count', after)]);
  for (const each of frame.nodes) {
    each.before = { asked: 0, ...each.before, share: (was.owned[each.id] ?? 0) / was.keys };
    if (each.after) each.after.share = is.owned[each.id] / is.keys;
  }
  return { frame, from, to, start, end, counted: is.keys, heirs: new Set(frame.arcs.filter(moves).map(arc => arc.after)).size };
}

export async function points(ask) {
  let script = await Promise.all([
    countedChange(ask, { points: 1 }, { points: 3 }, .08, .2),
    countedChange(ask, { points: 3 }, { points: 10 }, .32, .42),
    countedChange(ask, { points: 10 }, { points: 100 }, .48, .6),
    countedChange(ask, { points: 100 }, { points: 100, stopped: 'C' }, .72, .98),
  ]);
  let shown, wanted;
  // The reader's own change replaces the script.
  const follow = oneAtATime(async to => {
    script = [await countedChange(ask, to.stopped ? { points: to.points } : shown, to, 0, 1)];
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
      const { frame, from, to, start, end, counted, heirs } = script.findLast(each => each.start <= t) ?? script[0];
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

export async function weight(ask) {
  const POINTS = 100, doubled = id => ALL.map(each => each === id ? `${id}=2` : each);
  const change = async id => ({ chosen: id, frame: await frameOf(ask, { nodesAfter: doubled(id), points: POINTS }) });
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
        title: html`Twice the machine, <br>twice the points.`,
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

export async function copies(ask) {
  const POINTS = 3, KEY = 'user:991', VERDICTS = { owner: 'owner', copy: 'copy', 'same-node': 'met before' };
  let wanted = 3;
  const walk = () => ask('walk', { key: KEY, points: POINTS, copies: wanted });
  let [frame, way] = await Promise.all([frameOf(ask, { points: POINTS }), walk()]);
  const follow = oneAtATime(async () => {
    way = await walk();
    play(.12);
  });
  const choose = number => {
    wanted = number;
    follow();
  };
  return {
    ms: 5200,
    view(t) {
      const taken = during(t, .12, .95) * way.walk.length, pale = during(t, 0, .12);
      const steps = way.walk.map(({ node, verdict }, i) => ({
        node: NODES.get(node), verdict, turn: way.turn + ahead(way.turn, way.turns[i]),
        hollow: verdict === 'same-node', shown: during(taken, i + .55, i + .9), size: zoom() > 1 ? 1 : 1.2,
      }));
      const reached = steps.reduce((turn, step, i) => mix(turn, step.turn, travel(taken, i, i + .65)), way.turn);
      const met = steps.filter(step => step.shown), held = met.filter(step => !step.hollow).length;
      return {
        title: html`Want copies? <br>Keep walking.`,
        text: `A node that stops loses its data. So ${KEY} walks on until it has met ${plural(way.owners.length, 'node')}, and each keeps it. A node counts only once.`,
        panel: html`
          ${slider('Copies', [1, 2, 3, 4, 5], wanted, choose)}
          <ol class="steps">${met.map(({ node, hollow, verdict, shown }) => html`
            <li class=${hollow ? 'skipped' : nothing} .style=${`opacity:${shown}`}>${badge(node, hollow ? 'hollow' : '')} ${VERDICTS[verdict]}</li>`)}
          </ol>`,
        disc: {
          drawing: [band(frame.arcs, STILL, { pale }), keys(frame.keys, STILL, { pale: () => pale }),
            trail(way.turn, reached, during(t, .02, .1)), pins(steps)],
          core: core('', held, held === 1 ? 'node keeps it' : 'nodes keep it'),
          caption: `Here each node has ${POINTS} points.`,
        },
        commands: [command('explain', ALL, POINTS, `-n ${way.owners.length} ${KEY}`)],
      };
    },
  };
}

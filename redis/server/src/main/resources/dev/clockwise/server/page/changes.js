// Scenes that show the cost of a change: a crash, a join, and a removal under three placements.
import { html, svg } from './lit-html.js';
import { during, eased, lerp, travel } from './motion.js';
import { CHANGE, badge, core, count, rows } from './parts.js';
import { BOX, Sweep, band, hand, holes, moves, pins, sectors, track, zoom } from './ring.js';
import { ALL, NODES, command, fetchFrame, keyCloud, keys, pointsOf, without } from './scenes.js';
import { oneAtATime } from './server.js';
import { draw, play } from './stage.js';

export const KEYS = '--keys <(seq -f user:%g 0 999)';
export const moving = ({ before, after }) => keyCloud.keys.filter(({ number }) => before[number] !== after[number]);
export const swept = (list, sweep) => list.filter(key => sweep.passed(key.turn) > .5);
export const ofAll = verb => `of ${count(keyCloud.keys.length)} keys ${verb}`;

export async function crash(request) {
  const POINTS = 3, PRIMARY = [217, 233], REPLICA = [203, 213];
  const [frame, replicas] = await Promise.all([fetchFrame(request, { points: POINTS }), request('replicas', { points: POINTS })]);
  const points = pointsOf(frame, 'before'), before = frame.keys.before;
  const arcs = points.map(({ node, turn }, i) =>
    ({ from: i ? points[i - 1].turn : points.at(-1).turn - 1, to: turn, node, replica: NODES.get(replicas.points[i]) }));
  let lost, owners;
  const select = id => {
    lost = NODES.get(id);
    owners = { before, after: [...before].map((owner, i) => owner === id ? replicas.keys[i] : owner) };
  };
  const choose = id => {
    select(id);
    play(.1);
  };
  select('C');
  return {
    ms: 6000,
    view(t) {
      const down = t > .18, pale = during(t, .2, .32), promoted = travel(t, .42, .56), sweep = new Sweep(during(t, .56, .95));
      const affected = moving(owners), answered = swept(affected, sweep), waiting = affected.filter(key => sweep.passed(key.turn) <= .5);
      const gone = node => down && node === lost, copies = arcs.map(arc => ({ ...arc, node: arc.replica, primary: arc.node }));
      const list = ALL.map(id => {
        const node = NODES.get(id), was = keyCloud.keys.filter(key => before[key.number] === id).length;
        const now = gone(node) ? 0 : was + answered.filter(key => owners.after[key.number] === id).length;
        const text = gone(node) ? html`<small>${was} → crashed</small>` : html`<small>${now === was ? '' : `${was} → `}</small>${now}`;
        return { node, now, was, text, hollow: gone(node), pressed: node === lost };
      });
      return {
        title: html`${badge(lost)} crashes. <br>Its replicas answer.`,
        text: 'Each key has a copy (replica) on the next node. The router asks that node instead.',
        panel: html`
          ${rows(list, { full: keyCloud.keys.length * .56, choose, verb: 'Crash', heads: ['Keys it answers, counted', CHANGE] })}
          <p class="hint">Press another node to crash it.</p>`,
        disc: {
          drawing: [
            sectors(arcs.filter(arc => !gone(arc.node)), PRIMARY, pale),
            sectors(copies.filter(arc => !gone(arc.node) && !gone(arc.primary)), REPLICA, pale),
            svg`<g class="gone">${sectors(arcs.filter(arc => gone(arc.node)), PRIMARY)}${sectors(copies.filter(arc => gone(arc.node)), REPLICA)}</g>`,
            sectors(copies.filter(arc => gone(arc.primary)), [REPLICA[0], lerp(REPLICA[1], PRIMARY[1] + 1, promoted)]),
            keys(owners, sweep, { pale: () => pale }), holes(down ? waiting : []),
            pins(points.map(pin => ({ ...pin, hollow: gone(pin.node), size: zoom() > 1 ? .8 : 1 })), { choose }),
          ],
          core: !down ? core('each key has', 2, 'copies')
            : core('replicas answer', answered.length, `keys of ${lost.id}${sweep.done < 1 ? '' : `, ${waiting.length} are lost`}`),
          caption: 'Outer band: the owner. Inner band: its replica.',
        },
        commands: [ALL, without(lost.id)].map(nodes => command('balance', nodes, POINTS, KEYS)),
      };
    },
  };
}

export async function join(request) {
  const frame = await fetchFrame(request, { nodes: without('E'), nodesAfter: ALL }), E = NODES.get('E');
  const { from, to } = frame.arcs.find(moves), moved = moving(frame.keys);
  // Each disc needs its own object, because KeyCloud caches SVG elements by object identity.
  const [cold, warm] = [{ ...frame.keys }, { ...frame.keys }];
  const sweepAt = done => new Sweep(done, from, to - from);
  return {
    ms: 7000,
    view(t) {
      const pale = during(t, .04, .14), arrived = during(t, .04, .14);
      const nodes = pins(pointsOf(frame, 'after').map(pin => ({ ...pin, shown: pin.node === E ? arrived : 1 })));
      // A key misses if it has switched to E and was not copied there.
      const disc = (label, owners, copied, switched, caption) => {
        const missed = swept(moved, switched).filter(key => copied.passed(key.turn) <= .5);
        return {
          drawing: [
            band(frame.arcs, switched, { pale }),
            keys(owners, copied.done > switched.done ? copied : switched, { pale: () => pale }), holes(missed),
            hand(from + copied.painted, Math.min(1, 12 * copied.done, 12 - 12 * copied.done)), nodes,
          ],
          core: core(label, missed.length, ofAll('miss')),
          caption,
        };
      };
      return {
        title: 'Resharding: copy, then switch.',
        text: html`${badge(E)} joins empty. Each hollow key is a miss: its node does not have it. The keys are counted.`,
        twin: disc('cold', cold, sweepAt(0), sweepAt(eased(t, .18, .38)), html`${badge(E)} takes its arc at once, without the data.`),
        disc: disc('by a move', warm, sweepAt(during(t, .46, .8)), sweepAt(eased(t, .86, .97)),
          html`A move copies the ${moved.length} keys, then ${badge(E)} takes over.`),
        commands: [command('plan', without('E'), 1, `--add E ${KEYS}`)],
      };
    },
  };
}

export async function rules(request) {
  const POINTS = 100, RULES = [
    { name: 'ring', placement: 'lesson', options: ` --points ${POINTS}`, caption: `The next point wins. Each node has ${POINTS}.` },
    { name: 'rendezvous', placement: 'rendezvous', options: '', caption: 'Each node draws a number. The best one wins.' },
    { name: 'jump', placement: 'jump', options: '', caption: 'Jump counts nodes in order. Only E should leave.' },
  ];
  const leave = async id => ({
    lost: NODES.get(id),
    results: await Promise.all(RULES.map(async rule => {
      const owners = await request('owners', { placement: rule.placement, points: POINTS, nodesAfter: without(id) });
      return { ...rule, owners, large: { ...owners } };
    })),
  });
  let [{ lost, results }] = await Promise.all([leave('C'), fetchFrame(request)]), enlarged = RULES.length - 1;
  const choose = oneAtATime(async id => {
    ({ lost, results } = await leave(id));
    play(.1);
  });
  const enlarge = number => {
    enlarged = number;
    draw();
  };
  return {
    ms: 5000,
    view(t) {
      const sweep = new Sweep(lerp(eased(t, .2, .92), during(t, .2, .92), .5));
      const dots = owners => [track, keys(owners, sweep, { pale: key => sweep.passed(key.turn) })];
      const moved = ({ owners }) => swept(moving(owners), sweep);
      const needless = rule => moved(rule).filter(key => rule.owners.before[key.number] !== lost.id).length;
      const chosen = results[enlarged];
      return {
        title: html`${badge(lost)} leaves. <br>Three algorithms.`,
        text: html`Only the keys of ${badge(lost)} must move. Any other move is needless.`,
        panel: html`
          <p class="choice"><span class="label">Node that leaves</span>${[...NODES.values()].map(node => html`
            <button aria-pressed=${node === lost} @click=${() => choose(node.id)}>
              <span class="spoken">Remove</span>${badge(node, node === lost ? 'hollow' : '')}</button>`)}
          </p>
          <p class="heads label"><span>Keys that move (bright), counted</span> <span>of ${count(keyCloud.keys.length)}</span></p>
          <ul class="rules" aria-label="Algorithms">${results.map((rule, i) => html`
            <li><button aria-pressed=${i === enlarged} @click=${() => enlarge(i)}>
              <svg viewBox="${-BOX / 2} ${-BOX / 2} ${BOX} ${BOX}" aria-hidden="true">${dots(rule.owners)}</svg>
              <b>${rule.name}</b> <span class="figure">${moved(rule).length}</span> <span class="needless">${needless(rule)} needless</span>
            </button></li>`)}
          </ul>`,
        disc: {
          drawing: [dots(chosen.large), hand(sweep.painted, during(t, .17, .2) - during(t, .92, .98))],
          core: core(chosen.name, moved(chosen).length, ofAll('move')),
          caption: chosen.caption,
        },
        commands: RULES.map(({ placement, options }) => `clockwise plan --nodes ${ALL} --placement ${placement}${options} --remove ${lost.id} ${KEYS}`),
      };
    },
  };
}

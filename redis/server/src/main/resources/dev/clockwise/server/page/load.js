// The last scene: the nodes that this router serves, as a wheel. Width is a node's share, height its load.
import { html, nothing, svg } from './lit-html.js';
import { Clock, during, mix, travel } from './motion.js';
import { badge, core, count, inOrder, looks, most, percent, plural, rows, shareText, sum } from './parts.js';
import { BAND, OUTSIDE, pins, sectors, track, zoom } from './ring.js';
import { curl, oneAtATime, pause } from './server.js';
import { draw } from './stage.js';

const EVERY = 2000, WINDOW = 10000;
const CAPTION = 'A node’s arcs are joined. Width: share. Height: load.';
const HEIGHT = 62, ROOM = 90;

/** From so many times its share on, a node is named and listed first. */
const BUSY = 1.25;

/** Turns the server's counters into recent load. */
class Meter {
  #samples = [];
  #load;

  /** Takes an answer, and returns { commands by id, all, when }. While no command comes, the last load stays. */
  add({ cluster, epoch, firstEpoch, nodes }) {
    const now = { cluster, epoch, time: performance.now(), commands: new Map(nodes.map(node => [node.id, node.commands])) };
    const since = sample => new Map(nodes.map(({ id, commands }) => [id, commands - (sample.commands.get(id) ?? 0)]));
    const last = this.#samples.at(-1), added = last?.cluster === cluster && [...since(last).values()];
    if (!added || added.some(commands => commands < 0)) {
      this.#samples = [];
      // Commands under an earlier topology say nothing about the shares of this one.
      this.#load = { commands: epoch === firstEpoch ? now.commands : since(now), when: 'since the router started' };
    } else if (sum(added) || last.epoch !== epoch) {
      const old = this.#samples.find(sample => sample.epoch === epoch) ?? last;
      this.#load = { commands: since(old), when: `in the last ${Math.round((now.time - old.time) / 1000)} s`, recent: true };
    } else if (this.#load.recent) {
      this.#load.when = 'before it went quiet';
    }
    this.#samples = [...this.#samples.filter(sample => now.time - sample.time < WINDOW - EVERY / 2), now];
    return { ...this.#load, all: sum([...this.#load.commands.values()]) };
  }
}

/** One arc for each node, in the order of names. `times` is its load over its share. */
function wheelOf(answer, load, earlier) {
  const facts = new Map(answer.nodes.map(node => [node.id, { ...node, load: load.commands.get(node.id) / load.all || 0 }]));
  const heights = new Map(earlier?.arcs.map(arc => [arc.id, arc.times]));
  // A node keeps its colour when others come and go.
  const colours = earlier?.cluster === answer.cluster ? earlier.colours : new Map();
  let turn = 0;
  const arcs = [...looks(inOrder([...facts.keys()]), colours).values()].map(node => {
    const each = facts.get(node.id), gap = Math.min(.002, each.share / 12);
    turn += each.share;
    return {
      ...each, node, from: turn - each.share + gap, to: turn - gap, turn: turn - each.share / 2,
      times: each.share ? each.load / each.share : 0, timesBefore: heights.get(node.id) ?? 0, hollow: each.state !== 'up',
    };
  });
  // Only trouble changes the order of the rows. Else they would jump with each answer.
  const trouble = arc => arc.hollow && arc.share ? Number.MAX_VALUE : arc.times >= BUSY ? Math.round(arc.times * 10) : 0;
  const listed = arcs.length > 6 ? arcs.toSorted((a, b) => trouble(b) - trouble(a)) : arcs;
  return { ...answer, colours, arcs, listed, load, busiest: arcs.toSorted((a, b) => b.times - a.times)[0] };
}

function drawing({ arcs, listed }, t, changed) {
  const reach = travel(t, .02, .45), grown = travel(t, .5, .95);
  const times = arcs.map(arc => mix(arc.timesBefore, arc.times, changed));
  const unit = Math.min(HEIGHT, ROOM / most(times)), line = OUTSIDE + unit;
  const top = i => OUTSIDE + unit * times[i] * grown;
  const shares = arcs.map(arc => ({ ...arc, to: Math.min(arc.to, reach) }));
  const small = arcs.length > 16 && arcs.length <= 54 && zoom() === 1;
  const marked = (arcs.length <= 16 || small ? arcs : listed.filter(arc => arc.hollow || arc.times >= BUSY).slice(0, 8))
    .filter(arc => arc.share).map(arc => ({ ...arc, size: small ? .62 : 1, shown: during(t, .4, .55) }));
  return [
    reach < 1 ? track : nothing,
    sectors(shares.filter(arc => !arc.hollow), BAND),
    sectors(shares.filter(arc => arc.hollow), BAND, 1),
    sectors(arcs.map((arc, i) => ({ ...arc, radii: [OUTSIDE, Math.min(line, top(i))] })), null, .85),
    sectors(arcs.map((arc, i) => ({ ...arc, radii: [line, top(i)] }))),
    svg`<circle class="fair" r=${line} opacity=${during(t, .44, .55)} />`,
    pins(marked, { stems: false, orbit: small ? 191 : undefined }),
  ];
}

function panelOf({ cluster, clusters, port, epoch, method, listed, load }, choose) {
  const text = ({ share, times, state, hollow }) => hollow || load.all
    ? html`<small>${percent(share)} % · </small>${hollow ? html`<em>${state}</em>` : html`${times.toFixed(1)}<small>×</small>`}`
    : shareText(share);
  const list = listed.map(arc => ({ ...arc, now: arc.load, was: load.all ? 0 : arc.share, line: arc.share, text: text(arc) }));
  return html`
    ${clusters.length < 2 ? nothing : html`
      <label class="label cluster">Cluster
        <select @change=${event => choose(event.target.value)}>
          ${clusters.map(name => html`<option ?selected=${name === cluster}>${name}</option>`)}
        </select>
      </label>`}
    ${rows(list, { full: most(listed.map(arc => Math.max(arc.load, arc.share * 1.5))), named: true })}
    <p class="hint">${plural(listed.length, 'node')}, epoch ${epoch}. Line: its share, ${method}. <br>${load.all
      ? `Bar: its part of ${plural(load.all, 'command')} ${load.when}.`
      : html`No load yet. Try <code>redis-benchmark -p ${port} -t get -r 20</code>`}</p>`;
}

function coreOf({ arcs, load, busiest }) {
  if (!load.all) return core('this router has', count(arcs.length), arcs.length === 1 ? 'node' : 'nodes');
  const who = busiest.times < BUSY ? 'the busiest' : badge(busiest.node);
  return core(html`${who} gets`, `${busiest.times.toFixed(busiest.times < 9.95 ? 1 : 0)}×`, 'its share');
}

export async function load(ask) {
  const meter = new Meter(), change = new Clock(draw);
  const query = {};
  let wheel, panel;
  const choose = cluster => {
    query.cluster = cluster; // also for a question that is being repeated
    refresh();
  };
  const refresh = oneAtATime(async () => {
    const answer = await ask('load', query);
    wheel = wheelOf(answer, meter.add(answer), wheel);
    panel = panelOf(wheel, choose);
    if (wheel.arcs.some(arc => arc.times !== arc.timesBefore)) change.play(600);
    else change.stopAt(1);
  });
  async function follow() {
    for (;;) {
      await pause(EVERY);
      await new Promise(requestAnimationFrame); // never comes while the tab is hidden
      await refresh();
    }
  }
  await refresh();
  follow();
  return {
    ms: 2600,
    live: true,
    view(t, pointer) {
      const under = pointer?.radius > 160 && pointer.radius < OUTSIDE + ROOM && wheel.arcs.find(arc => pointer.turn < arc.to);
      return {
        title: 'Who works too hard?',
        text: 'Your own nodes, live. Beyond the line, a node gets more commands than its share of the keys. Often a few hot keys are the cause.',
        panel,
        disc: { drawing: drawing(wheel, t, travel(change.t, 0, 1)), core: coreOf(wheel), caption: CAPTION },
        tip: under && html`<bdi>${under.node.name}</bdi> · share ${percent(under.share)} % · load ${percent(under.load)} %`,
        commands: [`${curl('metrics')} | grep -E 'share_ratio|commands_total'`],
      };
    },
  };
}

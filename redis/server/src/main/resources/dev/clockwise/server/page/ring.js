// Everything round, in SVG. A place is a turn: 0 is twelve o'clock, and 1 is once round, clockwise.
// Lengths are units of a box of 664. Things that look alike share one path, which keeps a frame cheap.
import { nothing, render, svg } from './lit-html.js';
import { calm, clamp, mix, overshoot } from './motion.js';

export const BOX = 664;
export const BAND = [208, 230];
export const OUTSIDE = 238;
const MIDDLE = 219, ORBIT = 176, FIRST_ROW = 240, ROW = 8.15, DOT = 7.5, SLICES = 24;
const TAU = 2 * Math.PI, SVG = 'http://www.w3.org/2000/svg';

const phone = matchMedia('(max-width: 719px)');

/** Marks are drawn larger where the ring is small. */
export const zoom = () => phone.matches ? 1.45 : 1;

const short = number => Math.round(number * 100) / 100;
const xy = (turn, radius) => [radius * Math.sin(turn * TAU), -radius * Math.cos(turn * TAU)];
export const at = (turn, radius) => `${short(radius * Math.sin(turn * TAU))} ${short(-radius * Math.cos(turn * TAU))}`;

/** How far it is from one place to another, clockwise. */
export const ahead = (from, to) => to - from - Math.floor(to - from);

function curve(from, to, radius) {
  const length = Math.abs(to - from), half = (from + to) / 2;
  if (length > .4) return curve(from, half, radius) + curve(half, to, radius);
  return length < .004 ? `L${at(to, radius)}` : `A${radius} ${radius} 0 0 ${to > from ? 1 : 0} ${at(to, radius)}`;
}

/** Paints pieces of { from, to, node } between two radii. A piece may have radii of its own. */
export function sectors(pieces, radii = BAND, pale = 0) {
  const paths = new Map();
  for (const { from, to, node, radii: [inner, outer] = radii } of pieces) {
    if (to <= from || outer <= inner) continue;
    const shape = `M${at(from, outer)}${curve(from, to, outer)}L${at(to, inner)}${curve(to, from, inner)}Z`;
    paths.set(node.colour, (paths.get(node.colour) ?? '') + shape);
  }
  return svg`<g class="arcs" .style=${`--pale:${short(pale)}`}>
    ${[...paths].map(([colour, d]) => svg`<path class=${colour} d=${d} />`)}</g>`;
}

/** A change is painted clockwise. A sweep says how far the paint has come, from one place over some length. */
export class Sweep {
  static #FLIP = .02;

  constructor(done, from = 0, length = 1) {
    Object.assign(this, { done, from, reach: done * (length + Sweep.#FLIP) });
    this.painted = calm ? Math.round(done) : clamp(this.reach, 0, length);
    // With less motion all changes at once: the old colour fades out, and the new one fades in.
    this.fade = calm ? Math.sin(Math.PI * done) : 0;
  }

  /** How far a key at this place has flipped, from 0 to 1. It takes five steps, so that neighbours look alike. */
  passed(turn) {
    return calm || this.done === 1 ? this.done : Math.round(5 * clamp((this.reach - ahead(this.from, turn)) / Sweep.#FLIP)) / 5;
  }

  /** The pieces of these arcs as they are painted now. Neighbours of one node are joined, or a seam would show. */
  pieces(arcs) {
    const pieces = [];
    const add = (from, to, node) => {
      const last = pieces.at(-1);
      if (last?.node === node && last.to === from) last.to = to;
      else if (to > from) pieces.push({ from, to, node });
    };
    for (const { from, to, before, after } of arcs) {
      const edge = this.done === 1 ? to : clamp(from + this.painted - ahead(this.from, from), from, to);
      add(from, edge, after);
      add(edge, to, before);
    }
    return pieces;
  }
}

export const moves = arc => arc.before !== arc.after;

/** The band. What moves keeps its colour and stands out by `lift`; the rest turns pale. */
export function band(arcs, sweep, { pale = 0, lift = 0, radii = BAND, lifted = radii.map(radius => radius + lift) }) {
  if (!pale && !lift && !sweep.fade) return sectors(sweep.pieces(arcs), radii);
  return [
    sectors(sweep.pieces(arcs.filter(arc => !moves(arc))), radii, pale),
    sectors(sweep.pieces(arcs.filter(moves)), lifted, sweep.fade),
  ];
}

const alike = (a, b) => b && a.node === b.node && a.pale === b.pale && a.size === b.size && a.lift === b.lift;

function dots({ keys, looks }) {
  const paths = [];
  keys.forEach((key, i) => {
    const look = looks[i];
    let path = paths.find(each => alike(look, each.look));
    if (!path) paths.push(path = { look, d: '' });
    path.d += look.lift ? `M${at(key.turn, key.radius + look.lift)}h.01` : key.dot;
  });
  return paths.map(({ look: { node, pale, size }, d }) =>
    svg`<path class=${node.colour} .style=${`--pale:${short(pale)}`} stroke-width=${short(DOT * size)} d=${d} />`);
}

/** Keys as dots. Each stands at its exact place, in the lowest row that is free there. */
export class Swarm {
  // A sweep changes one or two slices in a frame. The others are not drawn again.
  #slices = Array.from({ length: SLICES }, () => []);
  #layers = new WeakMap();

  constructor(turns) {
    this.keys = turns.map((turn, number) => ({ turn, number, name: `user:${number}` }));
    const rows = [];
    for (const key of this.keys.toSorted((a, b) => a.turn - b.turn)) {
      const free = (row, i) => Math.min(key.turn - row.last, row.first + 1 - key.turn) * TAU * (FIRST_ROW + i * ROW) > DOT + .5;
      let i = rows.findIndex(free);
      if (i < 0) i = rows.push({ first: key.turn }) - 1;
      rows[i].last = key.turn;
      key.radius = FIRST_ROW + i * ROW;
      key.dot = `M${at(key.turn, key.radius)}h.01`;
      this.#slices[Math.floor(ahead(0, key.turn) * SLICES)].push(key);
    }
  }

  /** Draws each key as look(key) says: { node, pale, size, lift }. Each object given as `layer` has elements of its own. */
  draw(layer, look) {
    if (!this.#layers.has(layer)) {
      this.#layers.set(layer, this.#slices.map(keys => ({ keys, looks: [], element: document.createElementNS(SVG, 'g') })));
    }
    return svg`<g class="keys">${this.#layers.get(layer).map(slice => {
      if (!slice.keys.every((key, i) => alike(look(key), slice.looks[i]))) {
        slice.looks = slice.keys.map(look);
        render(dots(slice), slice.element);
      }
      return slice.element;
    })}</g>`;
  }

  /** The dot that is nearest to a pointer. */
  under({ turn, radius }) {
    const [x, y] = xy(turn, radius);
    const distance = key => {
      const [u, v] = xy(key.turn, key.radius);
      return Math.hypot(u - x, v - y);
    };
    const key = this.keys.reduce((best, each) => distance(each) < distance(best) ? each : best);
    return { key, touched: distance(key) < DOT };
  }
}

/** Makes the dots of these keys hollow: their node does not have them. */
export const holes = keys => svg`<path class="holes" d=${keys.map(key => key.dot).join('')} />`;

export const circled = key => key ? svg`<circle class="circled" r="7" transform="translate(${at(key.turn, key.radius)})" />` : nothing;

/** Where each mark stands: it steps aside if another one is too close. */
function spread(list, orbit) {
  const marks = list.map(pin => ({ size: 1, shown: 1, ...pin, place: ahead(0, pin.turn) })).sort((a, b) => a.place - b.place);
  for (let round = 0; round < 40 && marks.length > 1; round++) {
    marks.forEach((mark, i) => {
      const last = i === marks.length - 1, next = marks[last ? 0 : i + 1];
      const missing = 17.5 * zoom() * (mark.size + next.size) / orbit / TAU - (next.place + (last ? 1 : 0) - mark.place);
      mark.place -= Math.max(0, missing) / 2;
      next.place += Math.max(0, missing) / 2;
    });
  }
  return marks;
}

/** Nodes on the ring: { node, turn, size, shown, hollow }. A stem shows the exact place. */
export function pins(list, { stems = true, orbit = ORBIT, choose } = {}) {
  return spread(list, orbit).filter(pin => pin.shown).map(({ node, turn, place, size, shown, hollow }) => svg`
    <g class="pin ${node.colour} ${hollow ? 'hollow' : ''}" opacity=${short(clamp(shown * 2))} @click=${() => choose?.(node.id)}>
      <path d=${stems ? `M${at(place, orbit + 12)}L${at(turn, BAND[0] - 1)}L${at(turn, BAND[1])}` : nothing} />
      <g transform="translate(${at(place, orbit)}) scale(${short(zoom() * size * mix(.4, 1, overshoot(shown)))})">
        <circle r="15" /><text y="1" data-length=${node.mark.length}>${node.mark}</text>
      </g>
    </g>`);
}

export const track = svg`<circle class="track" r=${MIDDLE} />`;

export const hand = (turn, shown) =>
  calm || !shown ? nothing : svg`<path class="hand" d="M${at(turn, 150)}L${at(turn, 326)}" opacity=${short(shown)} />`;

/** A key's walk: from its seat on the band to the orbit of the marks, and along it. So it really meets them. */
export const trail = (from, to, seated) => !seated ? nothing : svg`
  ${to > from ? svg`
    <path class="trail" d="M${at(from, MIDDLE)}L${at(from, ORBIT)}${curve(from, to, ORBIT)}" />
    <circle class="walker" r=${8 * zoom()} transform="translate(${at(to, ORBIT)})" />` : nothing}
  <circle class="walker" r=${short(11 * zoom() * overshoot(seated))} transform="translate(${at(from, MIDDLE)})" />`;

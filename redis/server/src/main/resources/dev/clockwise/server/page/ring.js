// SVG drawing for the ring. An angle is a `turn`: 0 is twelve o'clock, and 1 is a full clockwise revolution. Lengths
// are relative to a 664-unit view box. Shapes with the same style share one path, which keeps frames cheap.
import { nothing, render, svg } from './lit-html.js';
import { clamp, lerp, overshoot, reducedMotion } from './motion.js';

export const BOX = 664;
export const BAND = [208, 230];
export const OUTSIDE = 238;
const MIDDLE = 219, ORBIT = 176, FIRST_ROW = 240, ROW = 8.15, DOT = 7.5, SLICES = 24;
const TAU = 2 * Math.PI, SVG = 'http://www.w3.org/2000/svg';

const phone = matchMedia('(max-width: 719px)');

/** Returns the scale for labels, which are larger on small screens. */
export const zoom = () => phone.matches ? 1.45 : 1;

const round2 = number => Math.round(number * 100) / 100;
const xy = (turn, radius) => [radius * Math.sin(turn * TAU), -radius * Math.cos(turn * TAU)];
export const polarPoint = (turn, radius) => `${round2(radius * Math.sin(turn * TAU))} ${round2(-radius * Math.cos(turn * TAU))}`;

/** Returns the clockwise distance between two angles. */
export const clockwiseDistance = (from, to) => to - from - Math.floor(to - from);

function curve(from, to, radius) {
  const length = Math.abs(to - from), half = (from + to) / 2;
  if (length > .4) return curve(from, half, radius) + curve(half, to, radius);
  return length < .004 ? `L${polarPoint(to, radius)}` : `A${radius} ${radius} 0 0 ${to > from ? 1 : 0} ${polarPoint(to, radius)}`;
}

/** Draws sectors of { from, to, node } between two radii, which each sector may override. */
export function sectors(pieces, radii = BAND, pale = 0) {
  const paths = new Map();
  for (const { from, to, node, radii: [inner, outer] = radii } of pieces) {
    if (to <= from || outer <= inner) continue;
    const shape = `M${polarPoint(from, outer)}${curve(from, to, outer)}L${polarPoint(to, inner)}${curve(to, from, inner)}Z`;
    paths.set(node.colour, (paths.get(node.colour) ?? '') + shape);
  }
  return svg`<g class="arcs" .style=${`--pale:${round2(pale)}`}>
    ${[...paths].map(([colour, d]) => svg`<path class=${colour} d=${d} />`)}</g>`;
}

/** The progress of a change that is animated clockwise, from a start angle over a given length. */
export class Sweep {
  static #FLIP = .02;

  constructor(done, from = 0, length = 1) {
    Object.assign(this, { done, from, reach: done * (length + Sweep.#FLIP) });
    this.painted = reducedMotion ? Math.round(done) : clamp(this.reach, 0, length);
    // With reduced motion, the old color fades out and the new one fades in.
    this.fade = reducedMotion ? Math.sin(Math.PI * done) : 0;
  }

  /** Returns the transition progress at an angle, from 0 to 1. It is quantized so that neighbors share a path. */
  passed(turn) {
    return reducedMotion || this.done === 1 ? this.done : Math.round(5 * clamp((this.reach - clockwiseDistance(this.from, turn)) / Sweep.#FLIP)) / 5;
  }

  /** Returns the arcs' sectors at the current progress. Adjacent sectors of one node are merged to avoid seams. */
  pieces(arcs) {
    const pieces = [];
    const add = (from, to, node) => {
      const last = pieces.at(-1);
      if (last?.node === node && last.to === from) last.to = to;
      else if (to > from) pieces.push({ from, to, node });
    };
    for (const { from, to, before, after } of arcs) {
      const edge = this.done === 1 ? to : clamp(from + this.painted - clockwiseDistance(this.from, from), from, to);
      add(from, edge, after);
      add(edge, to, before);
    }
    return pieces;
  }
}

/** Returns a frame's arcs with their ends, and with the nodes that `nodeAt` returns for their owners' indexes. */
export const arcsOf = ({ arcs }, nodeAt) => arcs.map(({ from, before, after }, i) =>
  ({ from, to: arcs[i + 1]?.from ?? arcs[0].from + 1, before: nodeAt(before), after: nodeAt(after) }));

export const moves = arc => arc.before !== arc.after;

/** Draws the ownership band. Moving arcs keep their color and are raised by `lift`; the others fade. */
export function band(arcs, sweep, { pale = 0, lift = 0, radii = BAND, lifted = radii.map(radius => radius + lift) }) {
  if (!pale && !lift && !sweep.fade) return sectors(sweep.pieces(arcs), radii);
  return [
    sectors(sweep.pieces(arcs.filter(arc => !moves(arc))), radii, pale),
    sectors(sweep.pieces(arcs.filter(moves)), lifted, sweep.fade),
  ];
}

const sameStyle = (a, b) => b && a.node === b.node && a.pale === b.pale && a.size === b.size && a.lift === b.lift;

function dots({ keys, looks }) {
  const paths = [];
  keys.forEach((key, i) => {
    const style = looks[i];
    let path = paths.find(item => sameStyle(style, item.look));
    if (!path) paths.push(path = { look: style, d: '' });
    path.d += style.lift ? `M${polarPoint(key.turn, key.radius + style.lift)}h.01` : key.dot;
  });
  return paths.map(({ look: { node, pale, size }, d }) =>
    svg`<path class=${node.colour} .style=${`--pale:${round2(pale)}`} stroke-width=${round2(DOT * size)} d=${d} />`);
}

/** Draws keys as dots, each at its exact angle in the innermost free row. */
export class KeyCloud {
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
      key.dot = `M${polarPoint(key.turn, key.radius)}h.01`;
      this.#slices[Math.floor(clockwiseDistance(0, key.turn) * SLICES)].push(key);
    }
  }

  /**
   * Draws each key with the { node, pale, size, lift } that `style` returns. SVG elements are cached per `layer`
   * object.
   */
  draw(layer, style) {
    if (!this.#layers.has(layer)) {
      this.#layers.set(layer, this.#slices.map(keys => ({ keys, looks: [], element: document.createElementNS(SVG, 'g') })));
    }
    return svg`<g class="keys">${this.#layers.get(layer).map(slice => {
      if (!slice.keys.every((key, i) => sameStyle(style(key), slice.looks[i]))) {
        slice.looks = slice.keys.map(style);
        render(dots(slice), slice.element);
      }
      return slice.element;
    })}</g>`;
  }

  /** Returns the key nearest to a pointer, and whether the pointer touches it. */
  under({ turn, radius }) {
    const [x, y] = xy(turn, radius);
    const distance = key => {
      const [u, v] = xy(key.turn, key.radius);
      return Math.hypot(u - x, v - y);
    };
    const key = this.keys.reduce((best, item) => distance(item) < distance(best) ? item : best);
    return { key, touched: distance(key) < DOT };
  }
}

/** Draws hollow dots for keys that their node does not have. */
export const holes = keys => svg`<path class="holes" d=${keys.map(key => key.dot).join('')} />`;

export const circled = key => key ? svg`<circle class="circled" r="7" transform="translate(${polarPoint(key.turn, key.radius)})" />` : nothing;

/** Moves overlapping labels apart. */
function spread(list, orbit) {
  const marks = list.map(pin => ({ size: 1, shown: 1, ...pin, place: clockwiseDistance(0, pin.turn) })).sort((a, b) => a.place - b.place);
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

/** Draws node labels from { node, turn, size, shown, hollow }. A stem points to the exact angle. */
export function pins(list, { stems = true, orbit = ORBIT, choose } = {}) {
  return spread(list, orbit).filter(pin => pin.shown).map(({ node, turn, place, size, shown, hollow }) => svg`
    <g class="pin ${node.colour} ${hollow ? 'hollow' : ''}" opacity=${round2(clamp(shown * 2))} @click=${() => choose?.(node.id)}>
      <path d=${stems ? `M${polarPoint(place, orbit + 12)}L${polarPoint(turn, BAND[0] - 1)}L${polarPoint(turn, BAND[1])}` : nothing} />
      <g transform="translate(${polarPoint(place, orbit)}) scale(${round2(zoom() * size * lerp(.4, 1, overshoot(shown)))})">
        <circle r="15" /><text y="1" data-length=${node.mark.length}>${node.mark}</text>
      </g>
    </g>`);
}

export const track = svg`<circle class="track" r=${MIDDLE} />`;

export const hand = (turn, shown) =>
  reducedMotion || !shown ? nothing : svg`<path class="hand" d="M${polarPoint(turn, 150)}L${polarPoint(turn, 326)}" opacity=${round2(shown)} />`;

/** Draws a lookup's path from the key's position clockwise to a node label. */
export const trail = (from, to, seated) => !seated ? nothing : svg`
  ${to > from ? svg`
    <path class="trail" d="M${polarPoint(from, MIDDLE)}L${polarPoint(from, ORBIT)}${curve(from, to, ORBIT)}" />
    <circle class="walker" r=${8 * zoom()} transform="translate(${polarPoint(to, ORBIT)})" />` : nothing}
  <circle class="walker" r=${round2(11 * zoom() * overshoot(seated))} transform="translate(${polarPoint(from, MIDDLE)})" />`;

// The fleet's ring chart: one arc per node, sized by its share. The outer band shows the load or the moving keys.
import { html, nothing, svg } from './lit-html.js';
import { core, count, max, percent, sum } from './parts.js';
import { BAND, BOX, OUTSIDE, pins, sectors } from './ring.js';

const HEIGHT = 50, MAX_LOAD_HEIGHT = 86, LIFTED = [OUTSIDE + 4, OUTSIDE + 52], MAX_LABELS = 16;
const OTHERS = { colour: 'nobody' };
const MOVE_LABELS = { running: 'moving', stalled: 'move stalled', unknown: 'move unfinished' };

/** Returns the arcs in name order. Nodes that the server does not list are merged into a final arc. */
function arcsOf(fleet, ids, style) {
  const nodesById = new Map(fleet.nodes.map(node => [node.id, node]));
  let turn = 0;
  const arcs = ids.map(id => nodesById.get(id)).filter(node => node.share).map(node => {
    const gap = Math.min(.002, node.share / 12), start = turn;
    turn += node.share;
    return { ...node, node: style(node.id), start, from: start + gap, to: turn - gap, turn: turn - node.share / 2,
      hollow: ['down', 'flushed', 'returning'].includes(node.state), pale: node.sync && node.sync !== 'in-sync' };
  });
  return turn > .999 ? arcs : [...arcs, { node: OTHERS, from: turn, to: 1 }];
}

/** Draws the load of the sharded keys. That of the unsharded node is not measured separately, and is taken as fair. */
function load(arcs, unshardedNode) {
  if (!arcs.some(arc => arc.loadRatio && !arc.hollow)) return nothing;
  const serving = arcs.map(arc => arc.id && arc.id === unshardedNode ? { ...arc, loadRatio: 1 } : arc).filter(arc => arc.loadRatio && !arc.hollow);
  const unit = Math.min(HEIGHT, MAX_LOAD_HEIGHT / max(serving.map(arc => arc.loadRatio))), line = OUTSIDE + unit;
  const top = arc => OUTSIDE + unit * arc.loadRatio;
  return [
    sectors(serving.map(arc => ({ ...arc, radii: [OUTSIDE, Math.min(line, top(arc))] })), null, .85),
    sectors(serving.map(arc => ({ ...arc, radii: [line, top(arc)] }))),
    svg`<circle class="fair" r=${line} />`,
  ];
}

/** Returns the moving shares, each placed at the start of its source's arc and drawn in its target's color. */
function leaving(arcs, flows, style) {
  const next = new Map(arcs.map(arc => [arc.id, arc.from]));
  return flows.filter(flow => next.has(flow.from)).map(flow => {
    const from = next.get(flow.from);
    next.set(flow.from, from + flow.share);
    return { from, to: from + flow.share, node: style(flow.to), source: style(flow.from), turn: from + flow.share / 2 };
  });
}

function coreOf(fleet, arcs, movement) {
  const share = part => html`${percent(part)}<small> %</small>`;
  const down = sum(arcs.filter(arc => arc.hollow).map(arc => arc.share));
  const ofKeys = fleet.sharding ? 'of sharded keys' : 'of keys';
  if (movement?.moved) return core(fleet.move ? MOVE_LABELS[fleet.move.state] : movement.abandons ? 'would lose' : 'would move', share(movement.moved), `${ofKeys}, ${movement.method}`);
  if (down) return core('owner down for', share(down), ofKeys);
  const rate = fleet.commandsPerSecond;
  return core('this router', rate < 10000 ? count(rate) : html`${count(Math.round(rate / 1000))}<small> k</small>`, 'commands a second');
}

export function wheelOf(fleet, ids, style, movement) {
  const arcs = arcsOf(fleet, ids, style), pieces = leaving(arcs, movement?.flows ?? [], style);
  const faint = arc => arc.pale || pieces.length;
  const marked = (arcs.length <= MAX_LABELS ? arcs : arcs.filter(arc => arc.severity).slice(0, 8)).filter(arc => arc.id !== undefined);
  const targets = pieces.length <= MAX_LABELS ? pieces : pieces.slice(0, 1);
  const size = 1.25;
  return html`
    <figure class="wheel">
      <div class="disc">
        <svg viewBox="${-BOX / 2} ${-BOX / 2} ${BOX} ${BOX}" aria-hidden="true">
          ${sectors(arcs.filter(arc => !arc.hollow && !faint(arc)))}
          ${sectors(arcs.filter(arc => !arc.hollow && faint(arc)), BAND, 1)}
          <g class="gone">${sectors(arcs.filter(arc => arc.hollow))}</g>
          ${pieces.length ? [sectors(pieces.map(piece => ({ ...piece, node: piece.source }))), sectors(pieces, LIFTED)] : load(arcs, fleet.sharding?.unshardedNode)}
          ${pins(marked.map(arc => ({ ...arc, size })), { stems: false })}
          ${pins(targets.map(piece => ({ ...piece, size: 1 })), { stems: false, orbit: LIFTED[1] + 22 })}
        </svg>
        <p class="core">${coreOf(fleet, arcs, movement)}</p>
      </div>
      <figcaption>
        <b class="placement">This fleet’s placement: ${fleet.placement}${fleet.hashTag ? `, hash tag ${fleet.hashTag}` : ''}</b>
        ${pieces.length ? `Outside: what ${movement.abandons ? 'is lost' : 'is to move'}, in the colour of its new owner.` : 'Width: share. Height: load. Dotted: fair.'}
      </figcaption>
    </figure>`;
}

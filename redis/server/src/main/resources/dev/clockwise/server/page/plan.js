// The page that plan --html writes: one animated scene, followed by tables. The data is embedded in the file.
import { html, nothing, render, svg } from './lit-html.js';
import { during, eased, lerp, travel } from './motion.js';
import { CHANGE, core, count, max, naturalSort, nodeStyles, percent, plural, rows, shareText } from './parts.js';
import { BAND, OUTSIDE, Sweep, arcsOf, band, clockwiseDistance, hand, moves, pins } from './ring.js';
import { show, stop } from './stage.js';

const AFTER = [OUTSIDE, 290], LIFT = 30, MAX_LEGEND_ROWS = 16, MIN_LABELED_ARC = .035;
const OTHERS = { '-1': { name: 'no node', colour: 'nobody' }, '-2': { name: 'several nodes', colour: 'several' } };

const { frame, keyNoun, changes, warning, tables } = JSON.parse(document.getElementById('plan').textContent);
const nodes = nodeStyles(naturalSort(frame.nodes.map(node => node.id)));
const nodeAt = number => OTHERS[number] ?? nodes.get(frame.nodes[number].id);
const arcs = arcsOf(frame, nodeAt);

const [countBefore, countAfter] = ['before', 'after'].map(side => frame.nodes.filter(node => node[side]).length);
const title = !frame.moved ? `No ${keyNoun} moves.` : countBefore === countAfter ? 'What this change moves.' : `From ${plural(countBefore, 'node')} to ${count(countAfter)}.`;
const caption = `Inside: before. Outside: after.${frame.layout === 'wheel' ? ' Keys are sorted by node.' : ''}`
  + (arcs.some(arc => arc.after.colour === 'several') ? ' Grey: to several nodes.' : '');
const moved = `of ${keyNoun}s move (${frame.method})`;

const list = frame.nodes.map(({ id, before, after }) => {
  const was = before?.share ?? 0, now = after?.share ?? 0;
  const text = after ? shareText(now, was === now ? undefined : was) : html`<small>${percent(was)} → leaves</small>`;
  return { node: nodes.get(id), was, now, line: after?.asked, hollow: !after, text };
}).sort((a, b) => Math.abs(b.now - b.was) - Math.abs(a.now - a.was));

const panel = html`
  ${warning ? html`<p class="warning">${warning}</p>` : nothing}
  ${rows(list, { full: max(list.flatMap(row => [row.was, row.now, row.line ?? 0])), named: true, heads: ['Node and share', CHANGE] })}
  <p class="hint">Line: a fair share. All figures are below.</p>`;

// Label each node once, on an arc that is wide enough.
const marks = [...new Map(new Sweep(0).pieces(arcs).filter(({ node, from, to }) => node.mark && to - from > MIN_LABELED_ARC)
  .map(({ node, from, to }) => [node, { node, turn: lerp(from, to, .5) }])).values()];

// A new node appears only in the outer band, so it is labeled there, on its widest arc.
const widest = node => new Sweep(1).pieces(arcs).filter(piece => piece.node === node).sort((a, b) => b.to - b.from - (a.to - a.from))[0];
const newMarks = list.filter(row => !row.was).slice(0, MAX_LEGEND_ROWS).map(row => widest(row.node))
  .filter(piece => piece && (marks.length || piece.to - piece.from > MIN_LABELED_ARC)).map(({ node, from, to }) => ({ node, turn: lerp(from, to, .5) }));

function drawing(t) {
  const start = arcs[0].from, changed = arcs.findLast(moves);
  const length = frame.layout === 'wheel' && changed ? changed.to : 1;
  const pale = changed ? during(t, .08, .25) : 0, sweep = new Sweep(eased(t, .3, .92), start, length);
  return [
    band(arcs, new Sweep(0), { pale }),
    band(arcs, sweep, { pale, radii: AFTER, lifted: [AFTER[0], AFTER[1] + LIFT * travel(t, .08, .25)] }),
    hand(start + sweep.painted, changed ? during(t, .26, .3) - during(t, .92, 1) : 0),
    pins(marks, { stems: false }),
    svg`<g class="outer">${pins(newMarks.map(mark => ({ ...mark, size: 1.25, shown: sweep.passed(mark.turn) })),
      { stems: false, orbit: (AFTER[0] + AFTER[1] + LIFT) / 2 })}</g>`,
  ];
}

function view(t, pointer) {
  const onRing = pointer?.radius > BAND[0] && pointer.radius < AFTER[1] + LIFT;
  const hovered = onRing && arcs.find(arc => clockwiseDistance(arc.from, pointer.turn) < arc.to - arc.from);
  return {
    title,
    text: changes.slice(0, 2).join('; ') + (changes.length > 2 ? '; and more.' : '.'),
    panel,
    disc: { drawing: drawing(t), core: core('', html`${percent(frame.moved, 1)}<small> %</small>`, moved), caption },
    tip: hovered && html`<bdi>${hovered.before.name}</bdi> ${moves(hovered) ? html`→ <bdi>${hovered.after.name}</bdi>` : 'keeps these keys'}`,
  };
}

/** Truncates a name in the middle, because names often differ only at their ends. */
const shortened = ([...name]) => (name.length > 30 ? [...name.slice(0, 15), '…', ...name.slice(-14)] : name).join('');

/** Renders the final frame and its legend as a standalone SVG. */
const picture = () => html`
  <svg class="picture" viewBox="-850 -350 1220 760" width="1220" height="760">
    <rect x="-850" y="-350" width="1220" height="760" />
    <text x="-810" y="-280" font-size="40" font-weight="700">${title}</text>
    ${list.slice(0, MAX_LEGEND_ROWS).map(({ node, was, now }, i) => svg`
      <g transform="translate(-800 ${i * 34 - 220})" font-size="18">
        <g class="pin ${node.colour}" transform="translate(0 -6) scale(.8)"><circle r="15" /><text data-length=${node.mark.length}>${node.mark}</text></g>
        <text x="22" font-family="monospace" font-size="15">${shortened(node.name)}</text>
        <text x="440" text-anchor="end">${percent(was)} → ${percent(now)} %</text>
      </g>`)}
    <text x="-810" y="330" font-size="18">${list.length > MAX_LEGEND_ROWS ? `and ${plural(list.length - MAX_LEGEND_ROWS, 'more node')}` : ''}</text>
    <text x="-810" y="390" font-size="13">${warning}</text>
    ${drawing(1)}
    <g text-anchor="middle" font-size="20">
      <text y="20" font-size="76" font-weight="700">${percent(frame.moved, 1)} %</text>
      <text y="56">${moved}</text><text y="356">${caption}</text>
    </g>
  </svg>`;

/** Converts the browser's color(srgb …) notation, which few other programs support, to rgb(). */
const inRgb = value => value.replace(/color\(srgb (.*)\)/, (_, parts) => `rgb(${parts.split(' ').map(part => Math.round(255 * part))})`);

/** Saves the picture. Its style goes into attributes, so that any program can show it. */
function save() {
  const STYLES = ['fill', 'fill-opacity', 'stroke', 'stroke-width', 'font-family', 'font-size', 'font-weight', 'text-anchor', 'dominant-baseline'];
  const holder = document.body.appendChild(document.createElement('div'));
  render(picture(), holder);
  for (const element of holder.querySelectorAll('rect, path, circle, text')) {
    const style = getComputedStyle(element);
    for (const name of STYLES) element.setAttribute(name, inRgb(style.getPropertyValue(name)));
  }
  const text = new XMLSerializer().serializeToString(holder.firstElementChild).replace(/<!--.*?-->/g, '');
  holder.remove();
  const href = URL.createObjectURL(new Blob([text], { type: 'image/svg+xml' }));
  Object.assign(document.createElement('a'), { href, download: 'movement.svg' }).click();
}

const table = ({ title, columns, notes }) => html`
  <table>
    <caption>${title}</caption>
    <thead><tr>${columns.map(({ heading, right }) => html`<th scope="col" class=${right ? 'right' : nothing}>${heading.toLowerCase()}</th>`)}</tr></thead>
    <tbody>${columns[0].cells.map((_, row) => html`
      <tr>${columns.map(({ cells, right }) => html`<td class=${right ? 'right' : nothing}>${cells[row]}</td>`)}</tr>`)}
    </tbody>
    <tfoot>${notes.map(note => html`<tr><td colspan=${columns.length}>${note}</td></tr>`)}</tfoot>
  </table>`;

show({ ms: 3600, view }, { id: 'change', links: [{ id: 'change', name: 'Before → after' }], action: { name: 'Save picture', run: save } });
render(tables.map(table), document.querySelector('.tables'));
addEventListener('beforeprint', () => stop(1));

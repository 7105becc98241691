// What plan --html writes: one scene on the lesson's stage, and the tables below it. Its facts are inside the file.
import { html, nothing, render, svg } from './lit-html.js';
import { during, eased, mix, travel } from './motion.js';
import { CHANGE, core, count, inOrder, looks, most, percent, plural, rows, shareText } from './parts.js';
import { BAND, OUTSIDE, Sweep, ahead, band, hand, moves, pins } from './ring.js';
import { show, stop } from './stage.js';

const AFTER = [OUTSIDE, 290], TALL = 30, LEGEND = 16, WIDE = .035;
const OTHERS = { '-1': { name: 'no node', colour: 'nobody' }, '-2': { name: 'several nodes', colour: 'several' } };

const { frame, changes, warning, tables } = JSON.parse(document.getElementById('plan').textContent);
const nodes = looks(inOrder(frame.nodes.map(node => node.id)));
const nodeAt = number => OTHERS[number] ?? nodes.get(frame.nodes[number].id);
const arcs = frame.arcs.map(arc => ({ ...arc, before: nodeAt(arc.before), after: nodeAt(arc.after) }));

const [had, has] = ['before', 'after'].map(side => frame.nodes.filter(node => node[side]).length);
const title = !frame.moved ? 'No key moves.' : had === has ? 'What this change moves.' : `From ${plural(had, 'node')} to ${count(has)}.`;
const caption = `Inside: before. Outside: after.${frame.layout === 'wheel' ? ' Keys are sorted by node.' : ''}`
  + (arcs.some(arc => arc.after.colour === 'several') ? ' Grey: to several nodes.' : '');
const moved = `of keys move (${frame.method})`;

const list = frame.nodes.map(({ id, before, after }) => {
  const was = before?.share ?? 0, now = after?.share ?? 0;
  const text = after ? shareText(now, was === now ? undefined : was) : html`<small>${percent(was)} → leaves</small>`;
  return { node: nodes.get(id), was, now, line: after?.asked, hollow: !after, text };
}).sort((a, b) => Math.abs(b.now - b.was) - Math.abs(a.now - a.was));

const panel = html`
  ${warning ? html`<p class="warning">${warning}</p>` : nothing}
  ${rows(list, { full: most(list.flatMap(row => [row.was, row.now, row.line ?? 0])), named: true, heads: ['Node and share', CHANGE] })}
  <p class="hint">Line: a fair share. All figures are below.</p>`;

// Each node gets its mark once, at an arc that is wide enough.
const marks = [...new Map(new Sweep(0).pieces(arcs).filter(({ node, from, to }) => node.mark && to - from > WIDE)
  .map(({ node, from, to }) => [node, { node, turn: mix(from, to, .5) }])).values()];

// A node that had no keys is only in the outer band. Its mark stands there, at its widest arc, if others have marks too.
const widest = node => new Sweep(1).pieces(arcs).filter(piece => piece.node === node).sort((a, b) => b.to - b.from - (a.to - a.from))[0];
const newMarks = list.filter(row => !row.was).slice(0, LEGEND).map(row => widest(row.node))
  .filter(piece => piece && (marks.length || piece.to - piece.from > WIDE)).map(({ node, from, to }) => ({ node, turn: mix(from, to, .5) }));

function drawing(t) {
  const start = arcs[0].from, changed = arcs.findLast(moves);
  const length = frame.layout === 'wheel' && changed ? changed.to : 1;
  const pale = changed ? during(t, .08, .25) : 0, sweep = new Sweep(eased(t, .3, .92), start, length);
  return [
    band(arcs, new Sweep(0), { pale }),
    band(arcs, sweep, { pale, radii: AFTER, lifted: [AFTER[0], AFTER[1] + TALL * travel(t, .08, .25)] }),
    hand(start + sweep.painted, changed ? during(t, .26, .3) - during(t, .92, 1) : 0),
    pins(marks, { stems: false }),
    svg`<g class="outer">${pins(newMarks.map(mark => ({ ...mark, size: 1.25, shown: sweep.passed(mark.turn) })),
      { stems: false, orbit: (AFTER[0] + AFTER[1] + TALL) / 2 })}</g>`,
  ];
}

function view(t, pointer) {
  const onRing = pointer?.radius > BAND[0] && pointer.radius < AFTER[1] + TALL;
  const under = onRing && arcs.find(arc => ahead(arc.from, pointer.turn) < arc.to - arc.from);
  return {
    title,
    text: changes.slice(0, 2).join('; ') + (changes.length > 2 ? '; and more.' : '.'),
    panel,
    disc: { drawing: drawing(t), core: core('', html`${percent(frame.moved, 1)}<small> %</small>`, moved), caption },
    tip: under && html`<bdi>${under.before.name}</bdi> ${moves(under) ? html`→ <bdi>${under.after.name}</bdi>` : 'keeps these keys'}`,
  };
}

/** Leaves out the middle: names often differ only at their ends. */
const shortened = ([...name]) => (name.length > 30 ? [...name.slice(0, 15), '…', ...name.slice(-14)] : name).join('');

/** The last picture with its words, all in SVG. */
const picture = () => html`
  <svg class="picture" viewBox="-850 -350 1220 760" width="1220" height="760">
    <rect x="-850" y="-350" width="1220" height="760" />
    <text x="-810" y="-280" font-size="40" font-weight="700">${title}</text>
    ${list.slice(0, LEGEND).map(({ node, was, now }, i) => svg`
      <g transform="translate(-800 ${i * 34 - 220})" font-size="18">
        <g class="pin ${node.colour}" transform="translate(0 -6) scale(.8)"><circle r="15" /><text data-length=${node.mark.length}>${node.mark}</text></g>
        <text x="22" font-family="monospace" font-size="15">${shortened(node.name)}</text>
        <text x="440" text-anchor="end">${percent(was)} → ${percent(now)} %</text>
      </g>`)}
    <text x="-810" y="330" font-size="18">${list.length > LEGEND ? `and ${plural(list.length - LEGEND, 'more node')}` : ''}</text>
    <text x="-810" y="390" font-size="13">${warning}</text>
    ${drawing(1)}
    <g text-anchor="middle" font-size="20">
      <text y="20" font-size="76" font-weight="700">${percent(frame.moved, 1)} %</text>
      <text y="56">${moved}</text><text y="356">${caption}</text>
    </g>
  </svg>`;

/** A browser gives a mixed colour as color(srgb …), which few other programs read. */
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

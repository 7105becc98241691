// Text formatting and small HTML components. Ids and keys are untrusted, so they are rendered only through lit-html.
import { html, nothing } from './lit-html.js';

const COLOURS = 10;
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const hex = (number, digits) => number.toString(16).padStart(digits, '0');

/** The heading of a column whose values change. */
export const CHANGE = 'before → after';

export const sum = numbers => numbers.reduce((all, item) => all + item, 0);
export const max = numbers => numbers.reduce((all, item) => Math.max(all, item), 0);
export const count = number => String(number).replace(/\B(?=(\d{3})+$)/g, ',');
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** Formats a share as a percentage, rounding half up like the CLI. Small shares get an extra digit. */
export const percent = (share, digits = share > 0 && share < .01 ? 2 : 1) => (share * 100 + 1e-10).toFixed(digits);

/** Escapes invisible characters in the same way as the CLI. */
export const escapeInvisible = text => text.replace(INVISIBLE, character => {
  const code = character.codePointAt(0);
  return code < 256 ? `\\x${hex(code, 2)}` : `\\u${hex(code, 4)}`;
});

/** Quotes an argument for a shell. */
export function shellQuote(word) {
  if (/^[\w:,./-]+$/.test(word)) return word;
  if (escapeInvisible(word) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  const bytes = character => [...new TextEncoder().encode(character)].map(byte => `\\x${hex(byte, 2)}`).join('');
  return `$'${word.replace(/['\\]/g, '\\$&').replace(INVISIBLE, bytes)}'`;
}

/** Sorts ids in natural order: node-2 comes before node-10. */
export const naturalSort = ids => ids.toSorted(new Intl.Collator('en', { numeric: true }).compare);

/** Returns the label for an index: A to Z, and then AA. */
export const letters = i => (i < 26 ? '' : letters(Math.floor(i / 26) - 1)) + String.fromCharCode(65 + i % 26);

/** Returns each node's display style: a color, a name and a short unique label. */
export function nodeStyles(ids) {
  const initial = id => id.match(/^[a-z]/i)?.[0];
  const number = (id, which) => id.match(/(?<!\d)\d{1,4}(?!\d)/g)?.at(which) ?? initial(id);
  const strategies = [
    id => id.match(/(?<![a-z\d])[a-z\d]{1,2}$/i)?.[0],
    id => number(id, -1), id => number(id, 0), id => number(id, -2),
    id => initial(id) && initial(id) + (id.match(/\d{1,2}$/)?.[0] ?? ''),
    (id, i) => letters(i), // a number that differs from the one in the name would be misleading
  ];
  const marks = strategies.map(strategy => ids.map(strategy)).find(all => all.every(Boolean) && new Set(all).size === ids.length);
  return new Map(ids.map((id, i) => [id, { id, name: escapeInvisible(id), mark: marks[i], colour: `c${i % COLOURS}` }]));
}

export const badge = (node, kind = '') =>
  html`<span class="badge ${node.colour} ${kind}" data-length=${node.mark.length}>${node.mark}</span>`;

/** Renders the number in the center of a ring, with a label above and below. */
export const core = (above, number, below) =>
  html`<span class="what">${above}</span> <b>${number}</b> <span class="unit">${below}</span>`;

/** Renders a share, preceded by its old value if it has changed. */
export const shareText = (now, was) =>
  html`${was === undefined ? nothing : html`<small>${percent(was)} → </small>`}${percent(now)}<small> %</small>`;

/**
 * Renders a bar chart. A row is { node, now, was, line, hollow, text, pressed }, and the value `full` fills the width.
 * If `choose` is set, rows with `pressed` are buttons, labeled `verb` for screen readers. `named` shows full node
 * names in a scrolling list. `heads` holds the headings of the bar and value columns.
 */
export function rows(list, { full, choose, verb, named, label = 'Nodes', heads }) {
  const width = value => `width:${(100 * Math.min(1, value / full) || 0).toFixed(2)}%`;
  const cells = ({ node, now, was = 0, line, hollow, text }) => html`
    ${badge(node, hollow ? 'hollow' : '')}
    ${named ? html`<span class="name"><bdi>${node.name}</bdi></span>` : nothing}
    <span class="bar ${node.colour}">
      <i class="was" .style=${width(was)}></i><i .style=${width(now)}></i>
      <i class="had" ?hidden=${!was || now < was + full / 100} .style=${width(was)}></i>
      <i class="line" ?hidden=${!line} .style=${width(line)}></i>
    </span>
    <span class="figure">${text}</span>`;
  const row = item => choose && 'pressed' in item
    ? html`<li><button class="row" aria-pressed=${item.pressed} @click=${() => choose(item.node.id)}>
        <span class="spoken">${verb}</span>${cells(item)}</button></li>`
    : html`<li class="row">${cells(item)}</li>`;
  return html`${heads ? html`<p class="heads label"><span>${heads[0]}</span> <span>${heads[1]}</span></p>` : nothing}
    <ul class="rows ${named ? 'named' : ''} ${list.length > 6 ? 'many' : ''}" aria-label=${label}
    tabindex=${named ? 0 : nothing}>${list.map(row)}</ul>`;
}

export const slider = (label, stops, value, choose) => html`
  <label class="slider"><span class="label">${label}</span>
    <input type="range" min="0" max=${stops.length - 1} .value=${stops.indexOf(value)} aria-valuetext=${count(value)}
      @input=${event => choose(stops[event.target.value])}>
    <span class="stops" aria-hidden="true">
      ${stops.map(stop => html`<span class=${stop === value ? 'on' : ''}>${count(stop)}</span>`)}
    </span>
  </label>`;

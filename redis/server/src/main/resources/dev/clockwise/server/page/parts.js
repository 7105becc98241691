// Words and small parts in HTML. Ids and keys are anybody's bytes, so they only reach the page through lit-html.
import { html, nothing } from './lit-html.js';

const COLOURS = 10;
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const hex = (number, digits) => number.toString(16).padStart(digits, '0');

/** The head of a column whose figures change. */
export const CHANGE = 'before → after';

export const sum = numbers => numbers.reduce((all, each) => all + each, 0);
export const most = numbers => numbers.reduce((all, each) => Math.max(all, each), 0);
export const count = number => String(number).replace(/\B(?=(\d{3})+$)/g, ',');
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** A share in percent. A half is rounded up, as the command does. Small shares get a digit more. */
export const percent = (share, digits = share > 0 && share < .01 ? 2 : 1) => (share * 100 + 1e-10).toFixed(digits);

/** Text with its invisible characters spelled out, as the command shows them. */
export const plain = text => text.replace(INVISIBLE, character => {
  const code = character.codePointAt(0);
  return code < 256 ? `\\x${hex(code, 2)}` : `\\u${hex(code, 4)}`;
});

/** One word for a shell. */
export function quoted(word) {
  if (/^[\w:,./-]+$/.test(word)) return word;
  if (plain(word) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  const bytes = character => [...new TextEncoder().encode(character)].map(byte => `\\x${hex(byte, 2)}`).join('');
  return `$'${word.replace(/['\\]/g, '\\$&').replace(INVISIBLE, bytes)}'`;
}

/** Sorts ids as people do: node-2 comes before node-10. */
export const inOrder = ids => ids.toSorted(new Intl.Collator('en', { numeric: true }).compare);

/** The look of each id: a colour, a name, and a short mark that no other node has. `colours` remembers those given. */
export function looks(ids, colours = new Map()) {
  for (const id of ids) if (!colours.has(id)) colours.set(id, `c${colours.size % COLOURS}`);
  const initial = id => id.match(/^[a-z]/i)?.[0];
  const number = (id, which) => id.match(/(?<!\d)\d{1,4}(?!\d)/g)?.at(which) ?? initial(id);
  // Letters, because a number that is not the one in the name would mislead.
  const letters = i => (i < 26 ? '' : letters(Math.floor(i / 26) - 1)) + String.fromCharCode(65 + i % 26);
  const ways = [
    id => id.match(/(?<![a-z\d])[a-z\d]{1,2}$/i)?.[0],
    id => number(id, -1), id => number(id, 0), id => number(id, -2),
    id => initial(id) && initial(id) + (id.match(/\d{1,2}$/)?.[0] ?? ''),
    (id, i) => letters(i),
  ];
  const marks = ways.map(way => ids.map(way)).find(all => all.every(Boolean) && new Set(all).size === ids.length);
  return new Map(ids.map((id, i) => [id, { id, name: plain(id), mark: marks[i], colour: colours.get(id) }]));
}

export const badge = (node, kind = '') =>
  html`<span class="badge ${node.colour} ${kind}" data-length=${node.mark.length}>${node.mark}</span>`;

/** The one number in the middle of a ring. */
export const core = (above, number, below) =>
  html`<span class="what">${above}</span> <b>${number}</b> <span class="unit">${below}</span>`;

/** A share as a row shows it. If it changes, the old one stands before it. */
export const shareText = (now, was) =>
  html`${was === undefined ? nothing : html`<small>${percent(was)} → </small>`}${percent(now)}<small> %</small>`;

/**
 * A bar for each node. A row is { node, now, was, line, hollow, text, pressed }; a bar of `full` fills the width.
 * With `choose` those with `pressed` are buttons, and `verb` says what they do. With `named` they show full names and scroll.
 * `heads` are the heads of the two columns: the bars and the figures.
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
  const row = each => choose && 'pressed' in each
    ? html`<li><button class="row" aria-pressed=${each.pressed} @click=${() => choose(each.node.id)}>
        <span class="spoken">${verb}</span>${cells(each)}</button></li>`
    : html`<li class="row">${cells(each)}</li>`;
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

// Keeps a page up to date, writes times in the reader's own zone, and publishes for those who may. Every page works
// without it.
'use strict';

const everyMilliseconds = location.pathname === '/console/phones' ? 1000 : 2000;
const attemptsMax = 10;

// Times

const twoDigits = '2-digit';
const clockForm = { hour: twoDigits, minute: twoDigits, second: twoDigits, hourCycle: 'h23' };
const dateForm = { ...clockForm, month: 'short', day: 'numeric', timeZoneName: 'short' };
const forms = {
  date: dateForm,
  day: { weekday: 'long', month: 'long', day: 'numeric' },
  minute: { hour: twoDigits, minute: twoDigits, hourCycle: 'h23' },
};
const clock = date => date.toLocaleTimeString([], clockForm);

function localise(root) {
  for (const origin of root.querySelectorAll('.origin')) origin.textContent = location.origin;
  for (const time of root.querySelectorAll('time[data-ms]')) {
    const date = new Date(Number(time.dataset.ms));
    time.dateTime = date.toISOString();
    time.title = date.toLocaleString();
    time.textContent = date.toLocaleString([], forms[time.className] ?? clockForm);
  }
}

/** Lets a long name wrap after its separators, and not inside a word or a number. */
function allowBreaks(root) {
  for (const name of root.querySelectorAll(':is(th, h1) bdi')) {
    if (name.textContent.length <= 16) continue;
    const parts = name.textContent.match(/[^/.:_]*[/.:_]*/g).filter(Boolean);
    name.replaceChildren(...parts.flatMap(part => [part, document.createElement('wbr')]));
  }
}

// Charts: the values under the pointer

/** How far along the charts the pointer is, from 0 to 1; undefined while it is over none. */
let pointed;

function readCharts() {
  for (const chart of document.querySelectorAll('.chart svg[data-values]')) {
    const caption = chart.closest('.chart').querySelector('small');
    const values = chart.dataset.values.split('|');
    const index = Math.min(values.length - 1, Math.floor(pointed * values.length));
    chart.querySelector('.pointer').setAttribute('d', pointed === undefined ? '' : `M${index + 0.5} 0V100`);
    caption.textContent = caption.dataset.scale;
    if (pointed === undefined) continue;
    const marks = [...chart.querySelectorAll('.mark')]
      .filter(({ x, width }) => x.baseVal.value <= index && index < x.baseVal.value + width.baseVal.value)
      .map(mark => mark.dataset.words);
    const time = clock(new Date(Number(chart.dataset.start) + index * Number(chart.dataset.step)));
    caption.textContent = [`${time}: ${values[index] || 'no data'}`, ...marks].join(', ');
  }
}

function point({ target, clientX }) {
  const box = target.closest?.('.chart svg[data-values]')?.getBoundingClientRect();
  if (!box && pointed === undefined) return;
  pointed = box && Math.max(0, (clientX - box.left) / box.width);
  readCharts();
}

document.addEventListener('pointermove', point);
document.addEventListener('pointerdown', point);

// Up to date

/** Makes `from` what `to` is and leaves alone what is the same, so that focus, selection and scrolling stay. */
function become(from, to) {
  if (from.nodeType !== to.nodeType || from.nodeName !== to.nodeName) {
    from.replaceWith(document.importNode(to, true));
    return;
  }
  if (from.nodeType !== Node.ELEMENT_NODE) {
    if (from.data !== to.data) from.data = to.data;
    return;
  }
  // A form that is being filled in and the reason for a refusal stay. A form's key changes when the node restarts.
  if (from.id === 'refusal') return;
  if (from.nodeName === 'FORM' && from.querySelector(':is(input, select, textarea):focus')) {
    from.querySelector('[name=key]')?.setAttribute('value', to.querySelector('[name=key]')?.value ?? '');
    return;
  }
  // What somebody has unfolded stays so.
  for (const { name } of [...from.attributes]) {
    if (!to.hasAttribute(name) && name !== 'open') from.removeAttribute(name);
  }
  for (const { name, value } of to.attributes) if (from.getAttribute(name) !== value) from.setAttribute(name, value);
  const [old, fresh] = [[...from.childNodes], [...to.childNodes]];
  fresh.forEach((node, index) => {
    if (index < old.length) become(old[index], node);
    else from.append(document.importNode(node, true));
  });
  for (const node of old.slice(fresh.length)) node.remove();
}

function say(text, isStale) {
  document.body.classList.toggle('stale', isStale);
  const place = document.getElementById('live');
  if (place && place.textContent !== text) place.textContent = text;
}

/** Replaces the headline, which may say that all is well. The next refresh that succeeds restores it. */
function announceSilence() {
  const words = `${document.getElementById('node')?.textContent ?? 'This node'} is not responding`;
  const time = document.querySelector('footer time')?.textContent;
  const advice = `${time ? `This page is from ${time}. ` : ''}Check the node and your network, or open another node.`;
  document.title = `${words} – Carillon`;
  document.querySelector('h1')?.replaceChildren(element('mark', words), element('small', advice));
}

// Addresses are kept in the history and sent on, so a question about a token stays out of the address.
let privateAddress;

document.addEventListener('submit', event => {
  const token = event.target.querySelector('#phone')?.value.trim() ?? '';
  if (!/^[0-9a-f]{32,}$/i.test(token)) return;
  event.preventDefault();
  privateAddress = `${location.pathname}?phone=${token}`;
  history.replaceState(null, '', location.pathname);
  renew();
});

async function renew() {
  if (document.hidden) return;
  let isFromNode = false;
  try {
    const address = privateAddress ?? location.href;
    const answer = await fetch(address, { cache: 'no-store', signal: AbortSignal.timeout(8000) });
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    // A proxy responds in place of a dead node.
    isFromNode = page.querySelector('.top .brand') !== null;
    if (!answer.ok) throw new Error(answer.statusText);
    localise(page);
    allowBreaks(page);
    document.title = page.title;
    become(document.querySelector('main'), page.querySelector('main'));
    become(document.querySelector('footer'), page.querySelector('footer'));
    readCharts();
    say(', live', false);
  } catch {
    say('. The last refresh failed, so this page is out of date.', true);
    if (!isFromNode) announceSilence();
  }
}

async function follow() {
  for (;;) {
    await new Promise(resolve => setTimeout(resolve, everyMilliseconds));
    await renew();
  }
}

// Simulated phones: their forms are sent without leaving the page

document.addEventListener('submit', async event => {
  const form = event.target;
  if (form.method !== 'post') return;
  event.preventDefault();
  const refusal = document.getElementById('refusal');
  try {
    const body = new URLSearchParams(new FormData(form, event.submitter));
    const answer = await fetch(form.action, { method: 'POST', body });
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    refusal.textContent = answer.ok ? '' : (page.querySelector('#refusal, .answer .lead') ?? page.querySelector('h1')).textContent;
    if (answer.ok) form.reset();
  } catch {
    refusal.textContent = 'The node is not responding.';
  }
  if (refusal.textContent) refusal.scrollIntoView({ block: 'nearest' });
  await renew();
});

// A slider through what phones have shown: the page follows it, and its address can be sent on

let travelling;

document.addEventListener('input', ({ target }) => {
  if (!target.matches('.past input[type=range]')) return;
  target.form.querySelector('output').textContent = clock(new Date(Number(target.value)));
  clearTimeout(travelling);
  travelling = setTimeout(() => {
    const address = new URL(location.href);
    address.searchParams.set('at', target.value);
    history.replaceState(null, '', address);
    renew();
  }, 120);
});

// Publishing

function element(name, text, className) {
  const made = document.createElement(name);
  if (text !== undefined) made.textContent = text;
  if (className) made.className = className;
  return made;
}

/** An element whose backtick spans are shown as code. */
function prose(name, text, className) {
  const made = element(name, undefined, className);
  made.append(...text.split(/`([^`]*)`/).map((part, index) => (index % 2 ? element('code', part) : part)));
  return made;
}

/** Members with their names, as the console draws a state; members of members get the names of both. */
function members(value, name = '') {
  if (value === null || value === undefined) return [];
  if (Array.isArray(value)) return [[name, `${value.length} elements`]];
  // Swift encodes a date as seconds since 2001.
  const date = new Date(typeof value === 'number' ? Date.UTC(2001, 0) + value * 1000 : Number.NaN);
  if (Math.abs(date - Date.now()) < 60 * 86400000) return [[name, date.toLocaleString([], dateForm)]];
  if (typeof value !== 'object') return [[name, value === true ? 'yes' : value === false ? 'no' : String(value)]];
  return Object.entries(value).flatMap(([key, member]) => members(member, name ? `${name} ${key}` : key));
}

function draw(card, text) {
  let state;
  try {
    const body = JSON.parse(text);
    state = body?.aps?.['content-state'] ?? body?.state;
  } catch {
    return; // somebody is typing
  }
  const all = members(state).filter(([, value]) => value !== '');
  const rows = all.slice(0, 12).map(([name, value]) => {
    const row = element('div', undefined, value.length > 12 ? 'long' : 'short');
    const words = name.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[_-]/g, ' ').toLowerCase();
    row.append(element('dt', words), element('dd', value));
    return row;
  });
  const list = element('dl');
  list.append(...rows);
  card.replaceChildren(rows.length ? list : element('p', 'No content state.'));
  if (all.length > 12) card.append(element('p', `and ${all.length - 12} more field${all.length > 13 ? 's' : ''}`, 'rest'));
}

function publishing(form) {
  const field = id => document.getElementById(id);
  const [findings, result, send] = [field('findings'), field('result'), field('send')];
  let eventID;
  let timer;

  /** 'put' or 'end'; undefined for an event, also one that was pasted over a call's template. */
  function call() {
    const isEvent = field('kind').value === 'channels' || /"aps"\s*:/.test(field('payload').value);
    return isEvent ? undefined : field('template').selectedOptions[0].dataset.call;
  }

  function ask(path, header) {
    return fetch(path, {
      method: call() === 'put' ? 'PUT' : 'POST',
      credentials: 'omit',
      body: field('payload').value,
      headers: { Authorization: `Bearer ${field('token').value}`, 'Content-Type': 'application/json', ...header },
    });
  }

  /** A node that says "later" means it, and the event is the same one. */
  async function publish(path, header) {
    for (let attempt = 1; ; attempt += 1) {
      const answer = await ask(path, header);
      const body = await answer.json();
      if (answer.ok || !body.retry_ms || attempt === attemptsMax) return [answer, body];
      await new Promise(resolve => setTimeout(resolve, body.retry_ms));
    }
  }

  function show(list) {
    const rows = element('ul');
    for (const finding of list) {
      const row = element('li', undefined, finding.severity);
      const position = finding.line ? `${finding.line}:${finding.column}` : finding.path;
      row.append(element('strong', `${position} ${finding.severity}: `), prose('span', finding.text));
      if (finding.action) row.append(prose('small', finding.action));
      rows.append(row);
    }
    findings.replaceChildren(list.length ? rows : element('p', 'No problems found.', 'none'));
  }

  /** Where things are sent for the name that is typed in. */
  const place = () => `/v1/apps/${['app', 'kind', 'name'].map(id => encodeURIComponent(field(id).value)).join('/')}`;

  function options() {
    const topics = field('topics').value.split(',').map(topic => ['topic', topic.trim()]);
    const audience = /"event"\s*:\s*"start"/.test(field('payload').value) ? [...topics, ['user', field('user').value]] : [];
    return new URLSearchParams([...audience, ['priority', field('priority').value]].filter(([, value]) => value));
  }

  async function lint() {
    if (call()) return findings.replaceChildren(element('p', 'A call is checked when you publish it.', 'none'));
    if (!field('token').value) return findings.replaceChildren(element('p', 'Enter a producer token to check the payload.', 'none'));
    const kind = field('kind').value === 'channels' ? 'broadcast' : 'device';
    try {
      // The types that a phone decodes are known by the name; without one there are Apple's rules.
      const answer = await ask(field('name').value ? `${place()}/lint` : `/v1/lint?kind=${kind}`);
      const body = await answer.json();
      if (answer.ok) show(body.findings);
      else findings.replaceChildren(prose('p', body.detail || body.title, 'none'));
    } catch {
      findings.replaceChildren(element('p', 'The node is not responding.', 'none'));
    }
  }

  const preview = () => draw(field('preview'), field('payload').value);
  preview();
  form.addEventListener('input', ({ target }) => {
    if (target.id === 'template') field('payload').value = target.value;
    eventID = undefined;
    preview();
    clearTimeout(timer);
    timer = setTimeout(lint, 300);
  });

  form.addEventListener('submit', async event => {
    event.preventDefault();
    send.disabled = true;
    // Sent again after a lost answer it is the same event.
    eventID ??= `console-${Date.now().toString(36)}-${crypto.getRandomValues(new Uint32Array(1))[0].toString(36)}`;
    // The form can change before the response comes.
    const id = eventID;
    result.className = '';
    try {
      const [answer, body] = call()
        ? await publish(call() === 'end' ? `${place()}/end` : place())
        : await publish(`${place()}/events?${options()}`, { 'Idempotency-Key': id });
      if (answer.ok) {
        const link = element('a', 'View trace');
        link.href = `/console/event?id=${encodeURIComponent(body.id ?? id)}`;
        result.replaceChildren(body.result ? `Result: ${body.result}. ` : 'Published. ', link, ...(body.warnings ?? []).map(({ text }) => prose('p', text, 'problem')));
        eventID = undefined;
      } else {
        result.className = 'bad';
        result.replaceChildren(prose('span', `${body.title} ${body.detail || ''}`));
        if (body.findings) show(body.findings);
      }
    } catch {
      result.className = 'bad';
      result.textContent = 'The node is not responding. It is safe to publish again.';
    }
    send.disabled = false;
  });
}

/** Sends Swift source with the token that is typed in for publishing, and shows its schema. */
async function makeSchema(event) {
  event.preventDefault();
  const field = id => document.getElementById(id);
  const showStatus = text => field('schema-result').replaceChildren(...text.split('\n').map(line => prose('p', line)));
  field('schema-file').value = '';
  if (!field('token').reportValidity()) return;
  try {
    const answer = await fetch('/v1/schema', {
      method: 'POST',
      credentials: 'omit',
      body: field('source').value,
      headers: { Authorization: `Bearer ${field('token').value}` },
    });
    const text = await answer.text();
    // Parsed and written again, large raw values of enums would lose digits.
    if (answer.ok) field('schema-file').value = text;
    const { warnings = [], detail } = JSON.parse(text);
    showStatus(answer.ok ? ['Schema generated.', ...warnings].join('\n') : detail);
  } catch {
    showStatus('The node is not responding.');
  }
}

localise(document);
allowBreaks(document);
// On a narrow screen the menu scrolls.
const menu = document.querySelector('.top nav');
menu.scrollLeft = (menu.querySelector('[aria-current]')?.offsetLeft ?? 0) - menu.clientWidth / 2;
if (document.documentElement.hasAttribute('data-live')) follow();
const form = document.getElementById('publish');
if (form) publishing(form);
document.getElementById('schema')?.addEventListener('submit', makeSchema);

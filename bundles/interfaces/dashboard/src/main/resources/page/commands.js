// Runs shell commands on the server, where the user's role and the audit log apply.

import { h, render } from './dom.js';
import { live, serverTime } from './state.js';
import { sessionUrl } from './stream.js';

const ROLES = ['viewer', 'operator', 'admin'];

/** The server refuses a command that takes longer to arrive, because the user may have canceled the command. */
const DELIVERY_TIMEOUT = 5_000;

export const hasRole = role => ROLES.indexOf(live.me.role) >= ROLES.indexOf(role);

/** Sends a POST request with the CSRF header, which other sites cannot set. */
export const post = (path, body = '', options = {}) =>
  fetch(sessionUrl(path), { method: 'POST', headers: { 'Skep-Page': '1' }, body, ...options });

/** Returns why a request has failed. A proxy's response is not JSON. */
export const errorOf = async response =>
  response.status === 401
    ? 'your session has ended (run "skep ui" to sign in again)'
    : response.json().then(({ message }) => message, () => `skepd is not available (HTTP ${response.status})`);

/** Joins words to a command line. */
export const quote = (...words) => words.map(word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)).join(' ');

/**
 * Runs a command line, and returns its exit status, its lines as { out } or { err }, and the digest of its output.
 * With a preview, the server runs the preview again first, and returns { changed: true } if the output differs.
 * @param query names the subject of a preview, or the page whose section offers the command
 */
export async function runCommand(line, { preview, input = '', query = '', signal, onLine } = {}) {
  const result = { lines: [] };
  const fail = message => ({ status: 1, lines: [...result.lines, { err: `Error: ${message}` }] });
  const deadline = Math.round(serverTime() + DELIVERY_TIMEOUT);
  try {
    const response = await post(`/run?deadline=${deadline}&digest=${preview?.digest ?? ''}&${query}`, [line, preview?.line ?? '', input].join('\0'), { signal });
    if (!response.ok) return fail(await errorOf(response));
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let pending = '';
    for (let { done, value } = await reader.read(); !done; { done, value } = await reader.read()) {
      const texts = (pending + value).split('\n');
      pending = texts.pop();
      for (const message of texts.map(text => JSON.parse(text))) {
        if ('status' in message || message.changed) return { ...result, ...message };
        result.lines.push(message);
      }
      onLine?.(result.lines);
    }
  } catch {
    // Reported below.
  }
  return fail('the connection ended before the command did, so its result is unknown');
}

/** Shows the lines of a command, with its warnings and errors. */
export const outputBlock = (lines, renderText = text => text) =>
  h('pre', { class: 'code-block' }, lines.map(({ out, err }) => h('div', { class: /^(error|warning)/i.test(err) ? 'error' : undefined }, renderText(out ?? err) || ' ')));

/**
 * Shows the output of a command that changes nothing. Runs the command again when the key changes, and after a failure.
 * @param nextRun returns the milliseconds until the command must run again, or nothing
 */
export const commandOutput = (key, words, renderOutput, nextRun = () => 0) =>
  h('div', { key, mount: node => {
    const controller = new AbortController();
    const load = async () => {
      const { status, lines } = await runCommand(quote(...words), { signal: AbortSignal.any([controller.signal, AbortSignal.timeout(30_000)]) });
      const out = lines.filter(line => 'out' in line).map(line => line.out);
      render(node, status ? outputBlock(lines) : renderOutput(out));
      const delay = status ? 5_000 : nextRun(out);
      if (delay) schedule(delay);
    };
    const schedule = delay => setTimeout(() => controller.signal.aborted || (document.hidden || live.outdated ? schedule(delay) : load()), delay);
    render(node, h('p', { class: 'muted' }, 'Loading…'));
    load();
    return () => controller.abort();
  } });

/** Parses the output of "--format json". */
export const parseRows = out => out.filter(Boolean).map(line => JSON.parse(line));

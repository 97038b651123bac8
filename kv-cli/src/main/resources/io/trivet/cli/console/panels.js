// What only users see: jobs, memory by type, large keys and slow commands.

import {byId, el, patch, table} from './dom.js';
import {bytes, count, duration, percent, some, sum, time, word} from './format.js';

const TONES = {running: 'busy', done: 'good', failed: 'bad'};

const problems = (list) => list.map((problem) => el('p.note.bad', problem));

export function drawJobs(jobs) {
  byId('activity').hidden = jobs.length === 0;
  patch(byId('jobs'), jobs.map((job) =>
    el('article.job', {'data-state': job.state},
      el(`h3.${TONES[job.state]}`, `${job.title}: ${job.state}`, el('span.quiet', `${time(job.beganAtMs)} · user ${job.user}`)),
      job.lines.length > 0 && el('pre', job.lines.join('\n')))));
}

export function drawCensus(census, kind) {
  const types = census.types.toSorted((a, b) => b.bytes - a.bytes);
  const total = sum(types, (each) => each.bytes);
  const tag = (type) => el('span.type', {'data-type': type}, type);
  patch(byId('types'), types.length > 0 && [
    el('div.shares', {'aria-hidden': 'true'},
      types.map((each) => el('i', {'data-type': each.type, style: `flex-grow: ${each.bytes}`}))),
    table({Type: '', Keys: 'number', Memory: 'number', Share: 'number'},
      types.map((each) => [tag(each.type), count(each.keys), bytes(each.bytes), percent(each.bytes / total)])),
  ]);
  patch(byId('coverage'), problems(census.problems), coverage(census));
  const isCluster = kind === 'cluster';
  patch(byId('largest'), census.largest.length === 0
    ? el('p.quiet', 'No keys were found.')
    : table({Key: 'text', Type: '', [isCluster ? 'Shard' : 'DB']: 'number.minor', Size: 'number'},
      census.largest.map((key) =>
        [el('code', word(key.name)), tag(key.type), isCluster ? key.shard : key.database, bytes(key.bytes)])));
}

function coverage({types, keys, isSample, problems}) {
  const counted = sum(types, (each) => each.keys);
  const at = time(Date.now());
  if (counted === 0 && problems.length > 0) return false;
  if (isSample) {
    return el('p.note.warn', el('b', 'A sample'), ` of the ${some(keys, 'key')}, with ${count(counted)} in memory, at ${at}. `,
      'Keys that were not scanned may be larger.');
  }
  return el('p.quiet', counted < keys
    ? `Scanned all keys at ${at}: ${count(counted)} of ${some(keys, 'key')} are in memory.`
    : `Scanned all keys at ${at}: ${some(counted, 'key')}.`);
}

export function drawSlow(slow, kind) {
  const where = (entry) => (kind === 'cluster' ? `${entry.node}, shard ${entry.shard}` : entry.node);
  const command = (entry) => el('code', entry.words.map(word).join(' '), entry.hasMore && ' …');
  const advice = (slow.advice ?? []).map((text) => el('p.note', text));
  patch(byId('slow'), problems(slow.problems), advice, slow.entries.length === 0
    ? slow.problems.length === 0 && el('p.quiet', 'No command has taken longer than slowlog-log-slower-than.')
    : table({Time: 'minor', Duration: 'number', Command: 'text', Node: 'minor', Client: 'minor'},
      slow.entries.map((entry) =>
        [time(entry.atSeconds * 1000), duration(entry.durationUs / 1e6), command(entry), where(entry), entry.client])));
}

/** Takes off the page what the last user was shown. */
export function clearPanels() {
  for (const id of ['jobs', 'types', 'coverage', 'largest', 'slow']) patch(byId(id));
}

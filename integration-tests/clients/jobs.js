// node jobs.js PORT OTHER_PORT JOBS PREFIX: prints BullMQ's jobs per second, for benchmarks/job_queues.py.
'use strict';
const assert = require('node:assert');
const {Queue, Worker} = require('bullmq');

const concurrency = 10;

async function main(port, otherPort, jobs, prefix) {
  const options = port => ({connection: {host: '127.0.0.1', port}, prefix});
  const queue = new Queue('jobs', options(port));
  const worker = new Worker('jobs', async () => {}, {...options(otherPort), concurrency});
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
  let completed = 0;
  const done = new Promise((resolve, reject) =>
    worker.on('completed', () => ++completed === jobs && resolve()).on('error', reject));
  const startedMs = performance.now();
  for (let job = 0; job < jobs; job++) {
    await queue.add('empty', {job});
  }
  await done;
  const seconds = (performance.now() - startedMs) / 1000;
  assert.equal(await queue.getCompletedCount(), jobs);
  console.log(jobs / seconds);
  process.exit();
}

main(...process.argv.slice(2, 5).map(Number), process.argv[5]);

// node running-queue.js PASSWORD PORT...: a BullMQ producer and a worker on each port, for ReleasedUpgradeIT.
'use strict';
const {setTimeout: sleep} = require('node:timers/promises');
const {Queue, Worker} = require('bullmq');
const {answerAll} = require('./answers');

const [password, ...ports] = process.argv.slice(2);
const pauseMs = 400;
const acknowledged = new Map(); // a job's id, and its number
const processed = new Set();
let lastNumber = 0;
let isProducing = true;

// Connections break whenever a node restarts.
const ignore = () => {};
// With a limit on retries, a worker would fail its job during a slow restart.
const retries = {retryStrategy: () => 500, maxRetriesPerRequest: null};
const options = port => ({connection: {host: '127.0.0.1', port: Number(port), password, ...retries}});

async function produce(queue) {
  while (isProducing) {
    const number = ++lastNumber;
    await queue.add('count', {number}, {delay: number % 2 * 2_000})
      .then(job => acknowledged.set(job.id, number), ignore);
    await sleep(pauseMs);
  }
}

async function work(job) {
  processed.add(job.data.number);
  return job.data.number;
}

const queues = ports.map(port => new Queue('running', options(port)).on('error', ignore));
const producers = queues.map(produce);
for (const port of ports) {
  new Worker('running', work, {...options(port), stalledInterval: 5_000, maxStalledCount: 10}).on('error', ignore);
}

answerAll({
  processed: () => processed.size,

  // Stops the producers, and lists the acknowledged jobs whose result the server does not have.
  async unfinished() {
    isProducing = false;
    await Promise.all(producers);
    const results = new Map((await queues[0].getCompleted()).map(job => [job?.id, job?.returnvalue]));
    return JSON.stringify([...acknowledged].filter(([id, number]) => results.get(id) !== number));
  },
});

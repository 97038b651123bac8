// node frameworks.js FRAMEWORK PORT: a Framework of FrameworksIT.
'use strict';
const assert = require('node:assert');
const {once} = require('node:events');
const {answerAll} = require('./answers');

const host = '127.0.0.1';
const patienceMs = 60_000;

// The libraries want a listener for connections that break. What counts is a call that fails.
const ignore = () => {};

const frameworks = {
  // The job waits in its queue until it is asked for.
  bullmq(port) {
    const {Queue, QueueEvents, Worker} = require('bullmq');
    const options = {connection: {host, port}, prefix: '{b}'};
    const queue = new Queue('echo', options).on('error', ignore);
    const events = new QueueEvents('echo', options).on('error', ignore);
    return {
      async leave(text) {
        await events.waitUntilReady();
        return (await queue.add('echo', {text}, {delay: 10})).id;
      },
      async fetch(id) {
        const job = await queue.getJob(id);
        const worker = new Worker('echo', async job => job.data.text, options).on('error', ignore);
        return job.waitUntilFinished(events, patienceMs).finally(() => worker.close());
      },
    };
  },

  // Of three points two are used before, and the last one after.
  limiter(port) {
    const Redis = require('ioredis');
    const {RateLimiterRedis, RateLimiterRes} = require('rate-limiter-flexible');
    const storeClient = new Redis({host, port}).on('error', ignore);
    const limiter = new RateLimiterRedis({storeClient, keyPrefix: '{b}', points: 3, duration: 600});
    return {
      async leave(text) {
        await limiter.consume(text, 2);
        return text;
      },
      async fetch(text) {
        assert.equal((await limiter.consume(text)).remainingPoints, 0);
        await assert.rejects(limiter.consume(text), RateLimiterRes);
        return text;
      },
    };
  },

  // The ticket is the cookie of a session.
  async sessions(port) {
    const express = require('express');
    const session = require('express-session');
    // An ES module only, and those are not looked for in NODE_PATH.
    const {RedisStore} = require(`${process.env.NODE_PATH}/connect-redis/dist/connect-redis.js`);
    const {createClient} = require('redis');
    const client = await createClient({socket: {host, port}}).on('error', ignore).connect();
    const store = new RedisStore({client, prefix: '{b}session:'});
    const server = express()
      .use(session({store, secret: 'of this test', resave: false, saveUninitialized: false}))
      .put('/:text', (request, response) => response.end(request.session.text = request.params.text))
      .get('/', (request, response) => response.end(request.session.text))
      .listen(0, host);
    await once(server, 'listening');
    const url = `http://${host}:${server.address().port}/`;
    return {
      async leave(text) {
        const response = await fetch(url + text, {method: 'PUT'});
        await response.text();
        return response.headers.get('set-cookie').split(';')[0];
      },
      fetch: async cookie => (await fetch(url, {headers: {cookie}})).text(),
    };
  },
};

async function main(name, port) {
  answerAll(await frameworks[name](Number(port)));
}

main(...process.argv.slice(2));

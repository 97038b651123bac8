// node frameworks.js FRAMEWORK PORT OTHER_PORT: a Framework of FrameworksIT.
'use strict';
const assert = require('node:assert');
const {once} = require('node:events');
const {answerAll} = require('./answers');

const host = '127.0.0.1';
const patienceMs = 60_000;

// The libraries want a listener for connections that break. What counts is a call that fails.
const ignore = () => {};

const frameworks = {
  // A flow waits in its queue until it is asked for. Each child returns a letter, and the parent joins them.
  bullmq(port, otherPort) {
    const {FlowProducer, Queue, QueueEvents, Worker} = require('bullmq');
    const options = {connection: {host, port}};
    const producer = new FlowProducer(options).on('error', ignore);
    const queue = new Queue('echo', options).on('error', ignore);
    const events = new QueueEvents('echo', options).on('error', ignore);
    const work = async job => job.name === 'letter' ? job.data :
      Object.values(await job.getChildrenValues()).sort((a, b) => a.index - b.index).map(it => it.letter).join('');
    return {
      async leave(text) {
        await events.waitUntilReady();
        const children = [...text].map((letter, index) =>
          ({name: 'letter', queueName: 'echo', data: {letter, index}, opts: {delay: 10 * index}}));
        return (await producer.add({name: 'text', queueName: 'echo', children})).job.id;
      },
      async fetch(id) {
        const job = await queue.getJob(id);
        const workers = [port, otherPort].map(port =>
          new Worker('echo', work, {connection: {host, port}}).on('error', ignore));
        const text = await job.waitUntilFinished(events, patienceMs)
          .finally(() => Promise.all(workers.map(worker => worker.close())));
        assert.equal(await queue.getJobCountByTypes('waiting', 'delayed', 'active', 'failed'), 0);
        return text;
      },
    };
  },

  // A browser joins a room on one server. The other server finds it there, and asks it for its text.
  async socketio(port, otherPort) {
    const {createAdapter} = require('@socket.io/redis-adapter');
    const {createClient} = require('redis');
    const {Server} = require('socket.io');
    const {io} = require('socket.io-client');
    async function serve(port) {
      const connect = () => createClient({socket: {host, port}}).on('error', ignore).connect();
      const http = require('node:http').createServer().listen(0, host);
      await once(http, 'listening');
      return new Server(http, {adapter: createAdapter(await connect(), await connect())})
        .on('connection', socket => socket.join(socket.handshake.auth.room));
    }
    const [near, far] = [await serve(port), await serve(otherPort)];
    return {
      async leave(text) {
        const browser = io(`http://${host}:${near.server.httpServer.address().port}`, {auth: {room: text}, forceNew: true});
        await once(browser.on('ask', reply => reply(text)), 'connect');
        return text;
      },
      async fetch(room) {
        assert.equal((await far.in(room).fetchSockets()).length, 1);
        return (await far.to(room).timeout(patienceMs).emitWithAck('ask')).join();
      },
    };
  },

  // Of three points two are used before, and the last one after.
  limiter(port) {
    const Redis = require('ioredis');
    const {RateLimiterRedis, RateLimiterRes} = require('rate-limiter-flexible');
    const storeClient = new Redis({host, port}).on('error', ignore);
    const limiter = new RateLimiterRedis({storeClient, points: 3, duration: 600});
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
    const store = new RedisStore({client});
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

async function main(name, ...ports) {
  answerAll(await frameworks[name](...ports.map(Number)));
}

main(...process.argv.slice(2));

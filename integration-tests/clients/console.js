// node console.js PORT: uses the console of the new cluster whose first node has that port, in the
// Chromium on the PATH. Each test goes on where the one before it has ended.
const assert = require('node:assert/strict');
const {execSync} = require('node:child_process');
const {after, afterEach, before, test} = require('node:test');
const Redis = require('ioredis');
const {chromium} = require('playwright-core');

const port = Number(process.argv[2]);
const origin = `http://127.0.0.1:${port + 3000}`;
const MARKUP = '<img src=x onerror=alert(1)>';

let browser;
let page;
/** What must never happen: errors of scripts, breaches of the policy, requests that go elsewhere. */
const mishaps = [];

const shown = (selector, text) => page.locator(selector, {hasText: text}).first().waitFor();
const focused = () => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent);
const primaries = () => page.locator('.member.primary').evaluateAll((all) => all.map((each) => each.dataset.node));
const whole = () => shown('#verdict', 'all standbys in sync');

async function call(at, ...words) {
  const client = new Redis({host: '127.0.0.1', port: at, enableReadyCheck: false});
  return client.call(...words).finally(() => client.disconnect());
}

async function tabTo(name) {
  for (let i = 0; (await focused()) !== name; i++) {
    assert.ok(i < 20, `the tab key does not reach ${name}`);
    await page.keyboard.press('Tab');
  }
}

/** Does it again while it is refused: on a busy machine a standby may seem down for a moment. */
async function confirm(press, title) {
  const job = page.locator('.job', {hasText: title});
  for (let i = 0; (await job.count()) === 0; i++) {
    assert.ok(i < 5, `${title} does not begin: ${await page.textContent('#refused')}`);
    await whole();
    await press();
    await job.waitFor({timeout: 10_000}).catch(() => {});
  }
}

/** Clicks a button and the same word in the question, and returns the job when it has ended. */
async function run(button, title) {
  await confirm(async () => {
    await page.locator('#board').getByRole('button', {name: button, disabled: false}).click();
    if (await page.locator('#yes').isVisible()) await page.locator('#yes').click();
  }, title);
  return page.locator('.job:first-child:not([data-state=running])', {hasText: title}).innerText();
}

before(async () => {
  browser = await chromium.launch({
    executablePath: execSync('command -v chromium || command -v chromium-browser').toString().trim(),
    args: ['--disable-gpu', '--disable-quic'],
  });
  page = await browser.newPage({viewport: {width: 1280, height: 900}});
  page.setDefaultTimeout(60_000);
  page.on('pageerror', (error) => mishaps.push(error.message));
  page.on('console', (line) => /Content Security|Trusted/.test(line.text()) && mishaps.push(line.text()));
  page.on('request', (request) => request.url().startsWith(origin) || mishaps.push(request.url()));
});
afterEach(() => assert.deepEqual(mishaps.splice(0), []));
after(() => browser.close());

test('a guest sees the cluster live, no key and no button', async () => {
  await page.goto(origin);
  await whole();
  await call(port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '0');
  await call(port, 'ECHO', MARKUP);
  await call(port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '-1');
  await call(port, 'SET', MARKUP, 'x'.repeat(100_000));
  await call(port, 'HSET', 'hash', 'field', 'value');
  await shown('#figures > div', /^Keys2$/);
  assert.equal(await page.locator('.node.good').count(), 3);
  assert.equal(await page.locator('.link.good', {hasText: /lag \d+ ms/}).count(), 3);
  assert.deepEqual(await page.getByRole('button').allInnerTexts(), ['Log in']);
  assert.match(await page.innerText('#guest'), /requirepass/);
  assert.doesNotMatch(await page.content(), /onerror/);
});

test('the figures show clients, hit rate, latency, disk use and that there is no backup', async () => {
  await shown('#figures > div', /^Clients0$/);
  const idle = [port, port + 100].map((at) => new Redis({host: '127.0.0.1', port: at, enableReadyCheck: false}));
  try {
    await shown('#figures > div', /^Clients2$/);
    for (const key of [MARKUP, MARKUP, MARKUP, 'missing']) await idle[0].get(key);
  } finally {
    idle.forEach((client) => client.disconnect());
  }
  await shown('#figures > div', /^Hit rate75%3 of 4 reads$/);
  await shown('#figures > div', /^Latency[\d.<]+ [µm]smean/);
  await shown('#figures > div', /^Disk used<?\d+%n\d: .+ free of /);
  await shown('#figures > div', /^Last backupNone$/);
  await shown('#figures .warn', /^None$/);
  await shown('#figures > div', /^Memory used.+all reachable copies; primaries /);
});

test('polling stays out of the slow log', async () => {
  await call(port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '0');
  for (let i = 0; i < 2; i++) await page.waitForResponse(/api\/picture/);
  await call(port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '-1');
  const entries = await call(port, 'SLOWLOG', 'GET', '-1');
  assert.ok(entries.length > 0);
  assert.deepEqual(entries.filter(([, , , words, , name]) => name === 'trivet-console' || words[0] === 'INFO'), []);
});

test('a wrong password is refused and the right one lets in, by the keyboard', async () => {
  await call(port, 'ACL', 'SETUSER', 'operator', 'on', '>sécret', '+@all', '~*');
  await tabTo('Log in');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Shift+Tab');
  await page.keyboard.type('operator');
  await page.keyboard.press('Tab');
  await page.keyboard.type('wrong\n');
  await shown('#login-problem', 'Wrong user name or password');
  await page.keyboard.type('sécret\n');
  await shown('#user', 'operator');
});

test('keys and commands are shown as text', async () => {
  await shown('#largest tbody tr:first-child', MARKUP);
  await shown('#slow code', MARKUP);
  await shown('#coverage', /Scanned all keys .* 2 keys/);
  assert.deepEqual(await page.locator('#types .type').allInnerTexts(), ['string', 'hash']);
  assert.equal(await page.locator('main img').count(), 0);
  await assert.rejects(page.evaluate(() => { document.body.innerHTML = 'text'; }), /TrustedHTML/);
  mishaps.length = 0;
});

test('a failover by the keyboard asks first, and the focus stays through it', async () => {
  const [, from] = await primaries();
  await tabTo('Fail over shard 2');
  await confirm(async () => {
    await page.keyboard.press('Enter');
    if (!(await page.locator('#yes').isVisible())) return;
    await shown('#consequence', `replaces ${from} as primary`);
    await page.keyboard.press('Escape');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
  }, 'Failover shard 2');
  await shown('.job[data-state=done]', 'Failover shard 2');
  await page.locator(`[data-shard="2"] .standby[data-node=${from}]`).waitFor();
  assert.equal(await page.locator('.job').count(), 1);
  assert.equal(await focused(), 'Fail over shard 2');
});

test('a drill loses nothing, and leaves keys and primaries as they were', async () => {
  await whole();
  const before = await primaries();
  const job = await run('Drill', 'Drill');
  assert.match(job, /Drill: done[^]*acknowledged writes +[1-9][^]*lost +0/);
  assert.equal(job.match(/writes waited \d+ ms/g).length, 6);
  await whole();
  assert.deepEqual(await primaries(), before);
  assert.equal(await call(port, 'DBSIZE'), 2);
});

test('a backup is made of all shards', async () => {
  assert.match(await run('Back up', 'Backup'), /Backup: done[^]*backup \S+ of .*3 shards/);
  await shown('#figures > div', /^Last backup\d+ s ago/);
});

test('a narrow screen needs no scrolling sideways, and a dark one is dark', async () => {
  await page.setViewportSize({width: 320, height: 640});
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
  const red = () => page.evaluate(() => Number(getComputedStyle(document.body).backgroundColor.match(/\d+/)));
  assert.ok((await red()) > 200);
  await page.emulateMedia({colorScheme: 'dark'});
  assert.ok((await red()) < 50);
});

test('no page can frame it', async () => {
  const other = await browser.newPage();
  await other.goto(`${origin}/live`);
  const refusal = other.waitForEvent('console', (line) => line.text().includes('frame-ancestors'));
  await other.setContent('<iframe src="/console/"></iframe>');
  await refusal;
  await other.close();
});

test('the fullest node is shown against its own limit, and refused writes are the verdict', async () => {
  const [node] = await primaries();
  const limit = (size) => call(port + 100 * (node.slice(1) - 1), 'CONFIG', 'SET', 'maxmemory', size);
  await limit('64mb');
  await shown('#figures', new RegExp(`fullest node ${node}: .* of 64\\sMiB`));
  await limit('1');
  await shown('#verdict.bad', `on ${node} refuses writes: its memory is full`);
  await limit('0');
  await whole();
});

test('nodes that die are shown, the one that serves the page too', async () => {
  const kill = async (at) => process.kill(Number((await call(at, 'INFO', 'server')).match(/process_id:(\d+)/)[1]), 'SIGKILL');
  await kill(port + 200);
  await shown('#verdict', 'Serving, but n3 is down and 2 standbys are not in sync');
  assert.equal(await page.locator('.member.down[data-node=n3]').count(), 3);
  assert.ok(await page.getByRole('button', {name: 'Drill'}).isDisabled());
  await kill(port);
  await shown('#lost', 'is unreachable');
});

test('a logout leaves no key on the page', async () => {
  await page.getByRole('button', {name: 'Log out'}).click();
  assert.doesNotMatch(await page.content(), /onerror/);
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
});

/*  look.js - a browser for browser.py. Each input line is a JSON command, and gets a JSON reply.
 *
 *  {url, scheme, again: whether to reuse the open page,
 *   until: {selector: expected start of its text}, tab: selector to reach by the Tab key,
 *   type: text to type before Enter, steps: [[a method of Playwright's page, its arguments ...]],
 *   then: as until, texts: [selectors],
 *   picture: path without `.png` for four pictures: desk and phone, light and dark}
 */
'use strict';

const {chromium} = require('playwright-core');
const readline = require('readline');

const PATIENCE_MS = 60000;
const MOST_TABS = 100;

/*  Waits until each element's text begins so. */
async function until (page, wanted = {})
{
    for (const [selector, text] of Object.entries(wanted))
        await page.waitForFunction(([selector, text]) => {
            const element = document.querySelector(selector);
            return element && element.checkVisibility() && element.textContent.trim().startsWith(text);
        }, [selector, text], {timeout: PATIENCE_MS}).catch(async () => {
            throw new Error(`${selector} never began with "${text}": ${await page.innerText('body')}`);
        });
}

/*  The page's content policy forbids Playwright's own waitForFunction to evaluate a text twice. */
async function holds (page, expression)
{
    const limit = Date.now() + PATIENCE_MS;
    while (!await page.evaluate(expression)) {
        if (Date.now() > limit)
            throw new Error(`${expression} never held`);
        await page.evaluate(() => new Promise(resolve => setTimeout(resolve, 50)));
    }
}

async function tab (page, selector)
{
    for (let i = 0; i < MOST_TABS; i++) {
        await page.keyboard.press('Tab');
        if (await page.evaluate(selector => document.activeElement.matches(selector), selector))
            return;
    }
    throw new Error(`no Tab leads to ${selector}`);
}

/*  Saves the pictures, and returns whether the page was too wide in any of them. Adds to `tops`
 *  the header's height in each, unless it tells of an outage, which may need more room. */
async function photograph (page, path, tops)
{
    let wide = false;
    await page.evaluate(() => { // its requests wait, so that all pictures show one moment
        const {fetch} = window, {promise, resolve} = Promise.withResolvers();
        window.fetch = (...request) => promise.then(() => fetch(...request));
        window.thaw = () => resolve(window.fetch = fetch);
    });
    for (const [device, width] of [['phone', 360], ['desk', 1280]])
        for (const colorScheme of ['dark', 'light']) {
            await page.setViewportSize({width, height: 900});
            await page.emulateMedia({colorScheme});
            await page.screenshot({path: `${path}-${device}-${colorScheme}.png`, fullPage: true});
            wide ||= await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
            tops.push(...await page.$$eval('header:not(.bad)', all => all.map(one => one.offsetHeight)));
        }
    await page.evaluate(() => window.thaw());
    return wide;
}

async function look (browser, pages, wish)
{
    if (!wish.again) {
        await pages.pop()?.close();
        const page = await browser.newPage({viewport: {width: 1280, height: 900}, colorScheme: wish.scheme || 'light',
            ignoreHTTPSErrors: true});
        page.errors = [];
        page.setDefaultTimeout(PATIENCE_MS);
        page.on('dialog', dialog => dialog.accept());
        page.on('pageerror', error => page.errors.push(error.message));
        page.on('console', message => /policy/i.test(message.text()) && page.errors.push(message.text()));
        page.on('request', request => request.url().startsWith(wish.url) || request.url().startsWith('data:') ||
            page.errors.push(`asks for ${request.url()}`));
        pages.push(page);
        await page.goto(wish.url);
    }
    const [page] = pages;
    await until(page, wish.until);
    if (wish.tab)
        await tab(page, wish.tab);
    if (wish.type) {
        await page.keyboard.type(wish.type);
        await page.keyboard.press('Enter');
    }
    const results = [];
    for (const [method, ...rest] of wish.steps || []) {
        const result = method === 'waitForFunction' ? await holds(page, ...rest) :
            await (page[method] ? page : page.keyboard)[method](...rest);
        if (method === 'evaluate')
            results.push(result);
    }
    await until(page, wish.then);
    const texts = {}; // before the picture, which takes longer than some things stay
    for (const selector of wish.texts || [])
        texts[selector] = await page.locator(selector).allInnerTexts();
    const tops = [];
    return {
        tops, texts, results, errors: page.errors, title: await page.title(),
        wide: Boolean(wish.picture) && await photograph(page, wish.picture, tops),
        ground: await page.evaluate(() => getComputedStyle(document.body).backgroundColor),
    };
}

(async () => {
    const browser = await chromium.launch({executablePath: process.env.CHROMIUM, args: ['--disable-lcd-text']});
    const pages = [];
    for await (const line of readline.createInterface({input: process.stdin})) {
        const answer = await look(browser, pages, JSON.parse(line)).catch(error => ({failed: error.message}));
        console.log(JSON.stringify(answer));
    }
    await browser.close();
})();

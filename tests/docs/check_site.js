/*  check_site.js - the browser of check_site.py. It has no network.
 *
 *  Its argument is JSON: {site, pictures, searches, pages}. It prints JSON: the first results of each
 *  search, the place to which a click on the first one leads, and all faults. Each of `pages` gets
 *  a wide and a narrow picture.
 */
'use strict';
const {chromium} = require('playwright-core');

const SIZES = {wide: {width: 1400, height: 1000}, narrow: {width: 390, height: 844}};
const RESULT = '.md-search-result__item';

async function search(page, words, picture) {
    const before = await page.locator('.md-search-result__list').innerHTML();
    await page.focus('.md-search__input');
    await page.fill('.md-search__input', words);
    await page.keyboard.press('End'); // The theme listens for keys.
    await page.waitForFunction(old => {
        const now = document.querySelector('.md-search-result__list').innerHTML;
        return now !== '' && now !== old;
    }, before);
    await page.screenshot({path: picture, animations: 'disabled'});
    return page.locator(`${RESULT} > a`).evaluateAll(links => links.map(link => link.href));
}

async function main() {
    const {site, pictures, searches, pages} = JSON.parse(process.argv[2]);
    const browser = await chromium.launch({executablePath: process.env.CHROMIUM});
    const page = await browser.newPage({offline: true, viewport: SIZES.wide});
    const found = {}, faults = [];
    page.setDefaultTimeout(300000);
    page.on('pageerror', error => faults.push(error.message));
    page.on('request', request => /^(file|blob|data):/.test(request.url()) || faults.push(`loads ${request.url()}`));
    await page.goto(`${site}/docs/index.html`);
    for (const [number, words] of searches.entries())
        found[words] = await search(page, words, `${pictures}/site-search-${number}.png`);
    await page.click(`${RESULT} > a`);
    await page.waitForURL(url => !url.pathname.endsWith('/docs/index.html'));
    const clicked = page.url();
    for (const path of pages) {
        await page.goto(`${site}/${path}`);
        for (const [name, size] of Object.entries(SIZES)) {
            await page.setViewportSize(size);
            await page.evaluate(() => document.querySelector(':target')?.scrollIntoView());
            await page.screenshot({path: `${pictures}/site-${path.match(/([\w-]+)\.html/)[1]}-${name}.png`, animations: 'disabled'});
            if (await page.evaluate(() => document.documentElement.scrollWidth > window.innerWidth))
                faults.push(`${path} is too wide for a ${name} window`);
        }
    }
    await browser.close();
    console.log(JSON.stringify({found, clicked, faults}));
}

main();

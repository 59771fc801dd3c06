/*  search.js - two changes to the search of the theme.
 *
 *  A page on a disk may load scripts, but no JSON and no worker. So build.py puts the index and the
 *  worker into search_index.js.
 *
 *  The theme ranks one word in a heading above all words in a text, which hides a pasted error.
 *  Here a section with the whole phrase comes first, and then those with most of its words. A page
 *  with the phrase in its title ranks like a section with the phrase in its heading.
 */
/* global __index, __worker */
'use strict';

const RANK_STEP = 1e6; // above any score of the theme

/** Raises the score of a result, and begins its excerpt at the phrase.
 *  @param {{location: string, title: string, text: string, score: number, terms: Record<string, boolean>}} result
 *  @param {string} phrase */
function rank(result, phrase) {
    const inTitle = result.title.replace(/<[^>]*>/g, '').toLowerCase().includes(phrase);
    if (!result.location.includes('#') && !inTitle)
        return; // a whole page, which has the text of all its sections
    const text = result.text.replace(/<[^>]*>/g, '').replace(/\s+/g, ' ');
    const start = text.toLowerCase().indexOf(phrase), end = start + phrase.length;
    const words = Object.values(result.terms).filter(Boolean).length;
    result.score += RANK_STEP * (words + (inTitle ? 200 : start >= 0 ? 100 : 0));
    if (start > 0 && !inTitle)
        result.text = `… <mark>${text.slice(start, end)}</mark>${text.slice(end)}`;
}

window.__search = {index: Promise.resolve(__index)};
window.Worker = class extends Worker {
    constructor() {
        super(URL.createObjectURL(new Blob([__worker])));
        this.addEventListener('message', ({data: {data}}) => { // runs before the theme's listener
            const phrase = document.querySelector('.md-search__input').value.trim().replace(/\s+/g, ' ').toLowerCase();
            for (const page of data?.items ?? []) {
                page.forEach(result => rank(result, phrase));
                page.sort((one, other) => other.score - one.score);
            }
            data?.items?.sort((one, other) => other[0].score - one[0].score);
        });
    }
};

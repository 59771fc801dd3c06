/*  focus.js - keeps the keyboard's place. If the focused control is removed, hidden or disabled, a
 *  browser would begin again at the top. Here the focus moves to the section around it. */

/** The focused element, and the sections around it from the inside out. @type {HTMLElement[]} */
let trail = [];

/** @param {Element} element */
const isUsable = element =>
    element.checkVisibility() && !element.matches(':disabled, [inert], [inert] *');

/** Also takes an element that is no control. @param {HTMLElement} element */
export function focusOn (element)
{
    if (!element.hasAttribute('tabindex'))
        element.tabIndex = -1;
    element.focus({preventScroll: true});
}

function rescue ()
{
    const [last, ...around] = trail;
    if (last === document.activeElement && isUsable(last))
        return;
    trail = [];
    if (!last || isUsable(last)) // The user has clicked elsewhere.
        return;
    const next = [...around, ...document.querySelectorAll('main')].find(isUsable);
    if (next)
        focusOn(next);
}

addEventListener('focusin', event => {
    trail = event.composedPath().filter(one => one instanceof HTMLElement)
        .filter((one, index) => index === 0 || one.matches('section, dialog'));
});
new MutationObserver(rescue).observe(document.body, {subtree: true, childList: true,
    attributeFilter: ['class', 'disabled', 'hidden', 'inert', 'open']});

// A held Enter must not answer a question that its first stroke has raised.
addEventListener('keydown', event => {
    if (event.key === 'Enter' && event.repeat && !(event.target instanceof HTMLTextAreaElement))
        event.preventDefault();
});

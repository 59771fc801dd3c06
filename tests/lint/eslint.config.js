//  eslint.config.js - ESLint's recommended rules. The page runs in a browser, all else in Node.js.
import js from '@eslint/js';
import globals from 'globals';

const page = 'tools/gateways/web/page/**';

/** @type {import('eslint').Linter.Config[]} */
export default [
    js.configs.recommended,
    { ignores: [page], languageOptions: { globals: globals.node } },
    // The site's script runs there too, and tests hand functions to the browser.
    {
        files: [`${page}/*.js`, 'docs/site/theme/*.js', 'tests/docs/*.js', 'tests/tools/gateways/web/*.js'],
        languageOptions: { ecmaVersion: 2025, globals: globals.browser },
    },
];

import js from '@eslint/js';
import globals from 'globals';

// The patterns are relative to the root of the sources, where .ci/lint runs ESLint.
export default [
  js.configs.recommended,
  { languageOptions: { globals: globals.browser } },
  { ignores: ['**/src/main/resources/**'], languageOptions: { globals: globals.node } },
];

import js from '@eslint/js';
import globals from 'globals';

const PARSES_MARKUP = '/^(innerHTML|outerHTML|insertAdjacentHTML|srcdoc|dangerouslySetInnerHTML)$/';

export default [
  { ignores: ['site/lib'] },
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      curly: 'error',
      eqeqeq: 'error',
      'max-lines': ['error', 400],
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-new-func': 'error',
      'no-shadow': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: ['site/**'],
    rules: {
      'max-lines-per-function': ['error', 70],
      'no-restricted-syntax': [
        'error',
        {
          selector: `Identifier[name=${PARSES_MARKUP}], TemplateElement[value.raw=/innerHTML|srcdoc/i]`,
          message: 'What users stored is shown as text: nothing may parse markup.',
        },
      ],
    },
  },
  { files: ['*.js', 'test/**'], languageOptions: { globals: globals.node } },
];

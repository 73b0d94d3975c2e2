/** Builds the inspector's web app for `npm run build`. */

import { BUILT_PAGE } from './built-page.ts';
import { buildPage } from './page-builder.ts';

await buildPage(BUILT_PAGE);

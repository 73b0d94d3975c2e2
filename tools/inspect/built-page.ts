/** The output folder of the inspector's web app. */

import { join } from 'node:path';
import { repository } from '../build/repository.ts';

export const BUILT_PAGE = join(repository, 'dist/inspect');

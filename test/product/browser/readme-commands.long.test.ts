/** Runs all of the commands, for a minute. */

import { beforeAll } from 'vitest';
import { setup } from './prepare.ts';
import './readme-commands.system.test.ts';

// Only the system tier has a project that builds the page.
beforeAll(setup);

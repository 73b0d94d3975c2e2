/** Also runs Stryker. The first run needs the npm registry. */

import './command.system.test.ts';

/** Most of these scenarios start several servers of each product, or wait for elections and TTLs. */

import { describeScenarios } from './compare.ts';
import { flagScenarios } from './flag-scenarios.ts';
import { leaseScenarios } from './lease-scenarios.ts';
import { memberScenarios } from './member-scenarios.ts';

describeScenarios([...memberScenarios, ...leaseScenarios, ...flagScenarios]);

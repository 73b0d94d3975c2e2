/** Most of these scenarios start several servers of each product, and wait for elections. */

import { describeScenarios } from './compare.ts';
import { memberScenarios, SAMPLE } from './member-scenarios.ts';

describeScenarios(memberScenarios.filter(({ title }) => !SAMPLE.includes(title)));

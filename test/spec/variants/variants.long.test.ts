import { readVariants } from '../../../tools/verification/bugs/variants.ts';
import { describeVerdicts, SAMPLE } from './variant-verdicts.ts';

const names = readVariants().map(({ name }) => name);

describeVerdicts(names.filter((name) => !SAMPLE.includes(name)));

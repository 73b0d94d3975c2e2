/** The emitters for everything besides the machines: codec, vocabulary, descriptions of events, pictures. */

import { emitCharts } from './chart/emit-chart.ts';
import { emitCodec } from './codec/emit-codec.ts';
import { readSources } from './diagnostics/spec-sources.ts';
import { emitEventFields, emitStateFields } from './emit/emit-event-fields.ts';
import { emitVocabularies } from './emit/emit-vocabulary.ts';
import { emitExports } from './emit-stately.ts';
import type { Emitter } from './generate.ts';
import { emitSpecDigest } from './spec-digest.ts';

export const emitters: readonly Emitter[] = [
  async (source) => emitCodec(source),
  async () => emitVocabularies(),
  async (source, charts) => [emitEventFields(source, charts), ...emitStateFields(source)],
  async ({ root }, charts) => emitCharts(root, charts),
  async (_source, charts) => charts.flatMap(emitExports),
  // Hash the texts that were read, because a file may have been saved again since.
  async (source) => {
    const files = [...source.files, ...source.chartFiles];
    const parsed = files.map((file) => [source.pathOf(file), file.getFullText()] as const);
    const properties = [...readSources(source.root)].filter(([path]) => path.startsWith('spec/properties/'));
    return [emitSpecDigest(new Map([...parsed, ...properties]))];
  },
];

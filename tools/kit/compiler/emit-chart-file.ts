/** Prints the file of a compiled chart: its types, its functions, and the exported constant. */

import { posix } from 'node:path';
import type { AnyChart } from '../../generate/chart.ts';
import { type GeneratedFile, Printer } from '../../generate/printer.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { Node } from '../../generate/spec-source.ts';
import { activeIn } from './active-states.ts';
import { LOCALS } from './body.ts';
import { checkCopies } from './check-copies.ts';
import type { Scope, TypeNames } from './code-scope.ts';
import { Copier } from './copy-code.ts';
import { layOut } from './layout.ts';
import { OuterNames } from './outer-names.ts';
import { identifier, isReserved, type ProjectChart } from './project-chart.ts';
import type { ProjectSource } from './project-source.ts';
import { StateFunctions, type StateOptions } from './state-functions.ts';
import { typeInSetup } from './types-in-setup.ts';
import { CodeWriter } from './write-code.ts';
import { DeclarationWriter } from './write-declarations.ts';
import { HandlerWriter } from './write-handlers.ts';
import { writeParallel } from './write-parallel.ts';
import { StateWriter } from './write-states.ts';
import { writeStep } from './write-step.ts';
import { writeDelays, writeIgnored, writeIsDone, writeLastOf, writeTags } from './write-tables.ts';

const actorFile = 'generated/actor.ts';
/** Parameters and functions of the generated code, which would hide names of the project. */
const helperNames = ['before', 'input', 'params', 'always', 'ignored', 'lastOf', 'react', 'settle'];

/** The file has the name of the machine file: 'server.ts' for spec/server.machine.ts. */
export function emitChartFile(model: ProjectChart, source: ProjectSource, refusals: Refusals): GeneratedFile {
  const file = new ChartFile(model, source, refusals);
  const printed = file.print();
  return file.needsTable ? new ChartFile({ ...model, isTable: true }, source, refusals).print() : printed;
}

/** The path of a chart's compiled file, relative to generated/. */
export const pathFor = ({ source }: Pick<AnyChart, 'source'>) =>
  source.replace(/^spec\//, '').replace(/\.machine\.ts$/, '.ts');

class ChartFile {
  readonly #model: ProjectChart;
  readonly #types: TypeNames;
  readonly #printer: Printer;
  readonly #outer: OuterNames;
  readonly #copier: Copier;
  readonly #options: StateOptions;
  readonly #declarations: DeclarationWriter;
  readonly #names: Set<string>;
  readonly #functions: StateFunctions;
  /** True if the chart cannot be compiled to one function per event, and needs a table instead. */
  needsTable = false;

  constructor(model: ProjectChart, source: ProjectSource, refusals: Refusals) {
    const { type, variable, chart, code } = model;
    this.#model = model;
    const declared = ['Event', 'Emitted', 'Input', 'Timer', 'Effects', 'Result', 'State'].map(
      (end) => type + end,
    );
    this.#names = new Set([
      ...declared,
      variable,
      model.parameter,
      'On',
      'Context',
      'Received',
      'Work',
      'Test',
      `${type}Types`,
      ...LOCALS,
      'state',
      ...helperNames,
    ]);
    const path = pathFor(chart);
    this.#printer = new Printer(path, chart.source, this.#names);
    for (const name of ['Chart', 'Effects']) this.#names.add(this.#printer.type({ name, file: actorFile }));
    this.#outer = new OuterNames({
      source,
      printer: this.#printer,
      refusals,
      freeName: this.#freeName,
      reserve: (name) => void this.#names.add(name),
      event: `${type}Event`,
    });
    this.#copier = new Copier(this.#outer.use, this.#outer.refuse);
    this.#types = this.#namesOfTypes();
    const shared = { code, types: this.#types, copier: this.#copier, outer: this.#outer };
    const stateIn = (call: Node, scope: Scope) => {
      // The function of an enqueueActions() gets the active states only from a table.
      if (scope.isInline && !model.isTable) this.needsTable = true;
      return activeIn(model, call, this.#outer.refuse);
    };
    const writer = new CodeWriter({ ...shared, stateIn, freeName: this.#freeName });
    this.#options = { model, writer, types: this.#types, freeName: this.#freeName };
    this.#functions = new StateFunctions(this.#options);
    this.#declarations = new DeclarationWriter(model, this.#types, (type) => this.#text(type));
  }

  #namesOfTypes(): TypeNames {
    const { type, syntax, isLoose } = this.#model;
    const context = typeInSetup(syntax, 'context');
    const isTaken =
      (syntax.file.getInterface(type) ?? syntax.file.getTypeAlias(type)) !== undefined ||
      context?.getText() === type;
    const state = isTaken ? `${type}State` : type;
    // Reserve the name, so that an import with the same name gets an alias.
    this.#names.add(state);
    const input = this.#text(typeInSetup(syntax, 'input'));
    return {
      context:
        Node.isTypeReference(context) && context.getTypeArguments().length === 0
          ? this.#text(context)
          : 'Context',
      event: `${type}Event`,
      emitted: `${type}Emitted`,
      effects: `${type}Effects`,
      input: input.includes('{') ? `${type}Input` : input || (isLoose ? 'any' : 'undefined'),
      received: this.#model.results.length === 0 ? `${type}Event` : 'Received',
      state,
    };
  }

  readonly #freeName = (text: string): string => {
    const preferred = identifier(text);
    let name = preferred;
    for (let number = 2; this.#names.has(name) || isReserved(name); number += 1)
      name = `${preferred}${number}`;
    this.#names.add(name);
    return name;
  };

  #text(node: Node | undefined): string {
    return node === undefined ? '' : this.#copier.copy(node).text;
  }

  print(): GeneratedFile {
    const { chart } = this.#model;
    const types = this.#declarations.exported();
    const declaration = this.#model.isTable ? this.#table() : this.#handlersAndSteps();
    const functions = [...this.#outer.copies, ...this.#options.writer.functions, ...this.#functions.texts];
    const code = [...functions, ...declaration, ...writeTags(this.#model)].join('\n\n');
    const printer = this.#printer;
    const aliases = this.#declarations.aliases(code);
    for (const name of ['Chart', 'Effects'])
      if (!new RegExp(`\\b${name}<`).test(`${aliases}${code}`)) printer.drop({ name, file: actorFile });
    printer.print(...types, ...aliases, '', code);
    const folder = posix.dirname(`generated/${pathFor(chart)}`);
    // These come first and in their order, because later modules may rely on their effects.
    const imports = this.#outer
      .effectImports(this.#model.syntax.file)
      .map(({ file, isPackage }) => `import '${isPackage ? file : posix.relative(folder, file)}';`);
    checkCopies(this.#model, this.#outer);
    return printer.file([
      `// Generated from ${chart.source} by \`npx raftchart generate\`. Do not edit.`,
      ...new Set(imports),
    ]);
  }

  #table(): readonly string[] {
    this.#printer.value({ name: 'parallelChart', file: 'generated/parallel.ts' });
    return [
      writeParallel({ ...this.#options, functions: this.#functions }, writeDelays(this.#model, this.#copier)),
    ];
  }

  #handlersAndSteps(): readonly string[] {
    const states = new StateWriter(this.#options, this.#functions);
    const writer = new HandlerWriter({ ...this.#options, states });
    const step = writeStep({
      ...this.#options,
      states,
      handlers: writer,
      needTable: () => {
        this.needsTable = true;
      },
    });
    const handlers = [...writer.functions].sort((one, other) => one.order - other.order);
    return [
      ...handlers.map(({ text }) => text),
      ...(writer.ignores ? [writeIgnored(this.#model, this.#types)] : []),
      ...(this.#model.remembered.length > 0 ? [writeLastOf(this.#model, this.#types)] : []),
      ...step.functions,
      this.#constant(step.methods),
    ];
  }

  #constant(methods: readonly string[]): string {
    const { variable, type } = this.#model;
    const types = [this.#types.state, this.#types.received, `${type}Emitted`, this.#types.input];
    return [
      ...layOut(`export const ${variable}: Chart<${types.join(', ')}> = {`, 0),
      ...layOut(`delays: ${writeDelays(this.#model, this.#copier)},`, 1),
      ...writeIsDone(this.#model),
      ...methods,
      '};',
    ].join('\n');
  }
}

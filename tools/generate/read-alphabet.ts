/** Reads the events of a machine from the union that its setup() names. */

import type { ChartEvent } from './chart.ts';
import type { Refusals } from './refusal.ts';
import {
  type InterfaceDeclaration,
  Node,
  type SpecSource,
  stringLiterals,
  type TypeAliasDeclaration,
} from './spec-source.ts';

type TypeDeclaration = InterfaceDeclaration | TypeAliasDeclaration;

/** Keeps the order of the source, because TypeScript's order of union members is arbitrary. */
export function readAlphabet(source: SpecSource, union: TypeDeclaration, refusals: Refusals): ChartEvent[] {
  return membersOf(source, union).flatMap((member) => {
    if (!Node.isInterfaceDeclaration(member) && !Node.isTypeAliasDeclaration(member)) {
      const problem = `A member of the union ${union.getName()} has no name.`;
      const fix = 'Export an interface for this event, and use its name in the union.';
      refusals.add(source.location(member), problem, fix, { rank: 'cause' });
      const [name] = typeNamesOf(member) ?? [];
      return name === undefined ? [] : [{ name, symbol: source.importable(union), type: member.getType() }];
    }
    if (!member.isExported()) {
      const problem = `The event ${member.getName()} is not exported.`;
      refusals.add(source.location(member), problem, 'Write `export` before its declaration.');
    }
    const event = readEvent(source, member, refusals);
    return event === undefined ? [] : [event];
  });
}

function readEvent(source: SpecSource, member: TypeDeclaration, refusals: Refusals): ChartEvent | undefined {
  const names = typeNamesOf(member);
  const [name] = names ?? [];
  if (name === undefined || names?.length !== 1) {
    const problem = `The event ${member.getName()} has no field \`type\` with one literal value.`;
    refusals.add(source.location(member), problem, `Add \`readonly type: '${member.getName()}'\` to it.`, {
      rank: 'cause',
    });
    return undefined;
  }
  if (name === 'Timeout') {
    const problem = `The event ${member.getName()} has the type 'Timeout', which is reserved for the events of timers.`;
    refusals.add(source.location(member), problem, 'Choose another type.');
  }
  // Tables and traces write 'always' and 'after NAME' in the place of an event type.
  if (!/^(?!always$|xstate\.)[A-Za-z][\w.:/-]*$/.test(name)) {
    const problem = `'${name}' cannot be the type of an event.`;
    const fix =
      "Begin with a letter, use only letters, digits and . : / - _, and avoid 'always' and 'xstate.'.";
    refusals.add(source.location(member), problem, fix, { rank: 'cause' });
  }
  return { name, symbol: source.importable(member), type: member.getType() };
}

/** The values of the field `type`. */
function typeNamesOf(member: Node): readonly string[] | undefined {
  const type = member.getType().getProperty('type')?.getTypeAtLocation(member);
  return type === undefined ? undefined : stringLiterals(type);
}

/**
 * The declarations of all members, including those of nested unions. An anonymous member is returned as a
 * node.
 */
function membersOf(source: SpecSource, declaration: TypeDeclaration): readonly Node[] {
  if (!Node.isTypeAliasDeclaration(declaration)) return [declaration];
  const written = declaration.getTypeNode();
  if (Node.isUnionTypeNode(written)) {
    return written.getTypeNodes().flatMap((part) => {
      const named = referred(source, part);
      return named === undefined ? [part] : membersOf(source, named);
    });
  }
  const named = written === undefined ? undefined : referred(source, written);
  return named === undefined ? [declaration] : membersOf(source, named);
}

/** A nested union may be private to its file, but its members must be exported. */
function referred(source: SpecSource, node: Node): TypeDeclaration | undefined {
  if (!Node.isTypeReference(node)) return undefined;
  const name = node.getTypeName().getText();
  const file = node.getSourceFile();
  return file.getTypeAlias(name) ?? source.typeNamed(name) ?? file.getInterface(name);
}

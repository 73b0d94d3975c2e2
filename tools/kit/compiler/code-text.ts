/** Inspects generated code with the parser, because a regular expression would also match inside strings. */

import { ts } from '../../generate/spec-source.ts';

const parse = (code: string) => ts.createSourceFile('code.ts', code, ts.ScriptTarget.ES2023, true);

/** The expression, in parentheses unless it binds more tightly than every operator. */
export function operand(code: string): string {
  const [statement] = parse(`_ = ${code}`).statements;
  const whole = statement && ts.isExpressionStatement(statement) ? statement.expression : undefined;
  const isAssignment = whole && ts.isBinaryExpression(whole) && ts.isIdentifier(whole.left);
  return isAssignment && ts.isLeftHandSideExpression(whole.right) ? code : `(${code})`;
}

/** The places where the code reads or assigns a variable, in source order. */
export function usesOf(variable: string, code: string): readonly ts.Node[] {
  const found: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    const isUse = ts.isIdentifier(node) && node.text === variable && !isName(node);
    if (isUse) found.push(node);
    ts.forEachChild(node, visit);
  };
  if (code.includes(variable)) visit(parse(code));
  return found;
}

/** True for the name of a property or of a declaration. */
const isName = (node: ts.Node) =>
  (node.parent as { readonly name?: ts.Node }).name === node &&
  !ts.isShorthandPropertyAssignment(node.parent);

/** Replaces a variable wherever it is passed on as a whole. */
export function replacePassed(variable: string, code: string, replacement: string): string {
  return usesOf(variable, code)
    .filter(({ parent }) => ts.isCallExpression(parent) || ts.isPropertyAssignment(parent))
    .reduceRight((text, use) => text.slice(0, use.getStart()) + replacement + text.slice(use.end), code);
}

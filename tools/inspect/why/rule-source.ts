/** Extracts the rules from the source of the spec, so that a guard's code can be shown where it is used. */

export interface RuleSource {
  /** 'spec/rules/terms.ts'. */
  readonly file: string;
  /** The function with its comment. */
  readonly text: string;
  /** The sentences of its comment; '' if it has none. */
  readonly summary: string;
  /** '§5.1', 'thesis §9.6'; '' if it cites nothing. */
  readonly citation: string;
}

const RULE =
  /(?:^\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n)?^export (?:function (\w+)[\s\S]*?^\}|const (\w+)[\s\S]*?;)$/gm;

/** Takes the contents of the files, by path. */
export function rulesIn(files: Readonly<Record<string, string>>): ReadonlyMap<string, RuleSource> {
  const rules = new Map<string, RuleSource>();
  for (const [path, content] of Object.entries(files)) {
    const file = path.replace(/^.*(?=spec\/)/, '');
    for (const [text, named, constant] of content.matchAll(RULE))
      rules.set(named ?? constant ?? '', {
        file,
        text,
        summary: summaryOf(text),
        citation: citationIn(text),
      });
  }
  return rules;
}

function summaryOf(source: string): string {
  const [, comment = ''] = /^\/\*\*([\s\S]*?)\*\//.exec(source) ?? [];
  const [sentences = ''] = comment.replace(/^\s*\*/gm, '').split(/@\w/);
  return sentences.replace(/\s+/g, ' ').trim();
}

function citationIn(source: string): string {
  return [...source.matchAll(/@(paper|thesis) ((?:Figure \d+|§[\d.]*\d)(?:, (?:Figure \d+|§[\d.]*\d))*)/g)]
    .sort(([, one = ''], [, other = '']) => one.localeCompare(other))
    .map(([, work, positions]) => (work === 'thesis' ? `thesis ${positions}` : positions))
    .join(', ');
}

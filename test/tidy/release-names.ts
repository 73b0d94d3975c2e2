/** Code for an old peer names its release, so that it is found and deleted once that release is no peer. */

import type { SourceFile, Violation } from './source-file.ts';

/** These state the rule, or test it with whichever release is the peer. */
const statesTheRule = /^(runtime\/node\/cluster\/versions\.md$|test\/(README\.md$|tidy\/))/;
const followsTheRelease = /^test\/product\/upgrade\//;

/** The tag, and the release if one follows it. */
export const COMPAT_TAG = /@compat\w*(?: (\d+\.\d+\.\d+)(?![.-]?\w))?/g;
/** A comment may wrap between the two words. */
const MOVING_NAME = /\bprevious[\s*/#]+release/gi;

/** The tags that do not name `peerRelease`, and the remarks that name no release at all. */
export function staleReleaseNames({ path, text }: SourceFile, peerRelease: string): readonly Violation[] {
  if (statesTheRule.test(path)) return [];
  const at = (offset: number, rule: string) => ({
    place: `${path}:${text.slice(0, offset).split('\n').length}`,
    rule,
  });
  const tags = [...text.matchAll(COMPAT_TAG)]
    .filter(([tag]) => tag !== `@compat ${peerRelease}`)
    .map(({ 0: tag, 1: release, index }) =>
      release === undefined || !tag.startsWith('@compat ')
        ? at(index, `write the tag as "@compat ${peerRelease}", and say what that release needs`)
        : at(
            index,
            `${release} is not a peer: delete this code, or name ${peerRelease} if that needs it too`,
          ),
    );
  const remarks = followsTheRelease.test(path) ? [] : [...text.matchAll(MOVING_NAME)];
  const advice = `write "@compat ${peerRelease}" for a peer, or "earlier releases" for stored data`;
  return [...tags, ...remarks.map(({ index }) => at(index, `"previous release": ${advice}`))];
}

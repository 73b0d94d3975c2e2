/** The options of a test on which a guarantee relies: see README.md. */
export const safety = { tags: 'safety' };

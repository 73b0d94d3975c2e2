/** The names that leaders give to added members: 16 hexadecimal digits. */
export const ADDED_MEMBER_NAME = /^[1-9a-f][0-9a-f]{15}$/;

/** The types of traits, which the wire also carries. shop/profile/traits.ts has their schemas and limits. */

export type TraitValue = string | number | boolean | (string | number | boolean)[];
export type Traits = Readonly<Record<string, TraitValue>>;

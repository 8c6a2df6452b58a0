/**
 * The compiler fixes a function's result type while it is still inferring the state's type from `initial`. It would
 * then widen `() => ({ status: 'paid' })` to a string. `State | KeepLiterals<State>` offers it literals at every depth
 * during that time. Once `State` is known, this type is `never`, so it allows nothing and shows in no error.
 */
export type KeepLiterals<State> = WhileUnknown<State, Literals<State>>;

type WhileUnknown<State, Offered> = [State] extends [never] ? Offered : never;

/** The literals depend on `State` again, or they would narrow the `0` in a fold's `items.reduce(add, 0)`. */
type Literals<State> =
  | WhileUnknown<State, '' | 0 | true | readonly []>
  | { readonly [field: string]: Literals<State> }
  | readonly Literals<State>[];

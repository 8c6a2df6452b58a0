/** The package has no types of its own. */
declare module 'pgpass' {
  function pgpass(
    login: { host: string; port: number; database: string; user: string },
    callback: (password: string | undefined) => void,
  ): void;

  namespace pgpass {
    function warnTo(stream: NodeJS.WritableStream): void;
  }

  export default pgpass;
}

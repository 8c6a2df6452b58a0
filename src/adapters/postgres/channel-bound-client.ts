import pg from 'pg';

export const UNBOUND =
  'the server does not authenticate with channel binding, and channel_binding is require';

/** A client for `channel_binding=require`. The driver only prefers channel binding, and accepts any other method. */
export class ChannelBoundClient extends pg.Client {
  private isBound = false;

  constructor(config?: string | pg.ClientConfig) {
    super(config);
    const { connection } = this;
    // These listeners run before the driver's, so no password is sent.
    const refuse = () => connection.stream.destroy(new Error(UNBOUND));
    connection.on('authenticationCleartextPassword', refuse);
    connection.on('authenticationMD5Password', refuse);
    connection.on('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) => {
      if (!mechanisms.includes('SCRAM-SHA-256-PLUS')) refuse();
    });
    connection.on('authenticationSASLFinal', () => {
      this.isBound = true;
    });
  }

  /** @throws if the server has accepted the connection without authentication */
  checkBound(): void {
    if (!this.isBound) throw new Error(UNBOUND);
  }
}

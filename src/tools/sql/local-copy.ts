import { pastTruncations } from '../../client/calls/subscription.js';
import type { ReadableModel } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { fingerprintOf } from '../../core/model/fingerprint.js';
import type { MirrorFile } from './mirror-file.js';
import { quoted } from './parse-sql.js';
import { createTablesSql, type TableName } from './tables.js';
import type { Workspace } from './update-context.js';
import { updateTables } from './update-tables.js';

/**
 * Raise this version when the same events would give other rows, so that mirrors are loaded again. Changed columns are
 * noticed without it.
 */
const DERIVATION_VERSION = 8;

/** Identifies the source and the position of the tables. It changes in the same transaction as they do. */
interface Position {
  readonly clusterId: string;
  readonly account: string;
  /** Covers everything else that shapes the rows: rights, masks, the model and this code. */
  readonly shape: string;
  /** Absent while the tables are empty. */
  readonly checkpoint?: string | undefined;
  /** The file still holds bytes that the cluster has erased. */
  readonly needsRewrite: boolean;
}

/** The tables, in memory or in an attached mirror. */
export class LocalCopy {
  private readonly work: Workspace;
  private readonly file: MirrorFile | undefined;

  constructor(work: Workspace, file: MirrorFile | undefined) {
    this.work = work;
    this.file = file;
  }

  /** @throws INVALID_ARGUMENT for a mirror of another cluster or account, which stays as it is */
  async update(model: ReadableModel, tables: readonly TableName[]): Promise<void> {
    const { client, callOptions } = this.work.source;
    const shape = shapeOf(model);
    const clusterId = await client.clusterId(callOptions);
    const empty: Position = { clusterId, account: model.account, shape, needsRewrite: false };
    let position = await this.readPosition();
    if (position !== undefined) await this.checkOrigin(position, empty);
    // Start over if the shape or the cluster has changed, or no load has finished. An existing file is rewritten too:
    // even a failed load can leave rows in its free blocks, where no removal would find them.
    if (position?.shape !== shape || position.clusterId !== clusterId || position.checkpoint === undefined)
      position = await this.clear({ ...empty, needsRewrite: position !== undefined });
    if (model.aggregates.length === 0) return;
    try {
      await this.follow(position, model, tables);
    } catch (thrown) {
      // Load everything again if the checkpoint is refused, as when the cluster runs on an older copy of its data.
      if (RingfoldError.from(thrown).code !== 'INVALID_CHECKPOINT') throw thrown;
      await this.follow(await this.clear({ ...empty, needsRewrite: true }), model, tables);
    }
  }

  private async readPosition(): Promise<Position | undefined> {
    const tables = await this.work.rows<[string]>(
      "select schema_name || '.' || table_name from duckdb_tables() where database_name = current_database()",
    );
    if (tables.length === 0) return undefined;
    if (!tables.some(([name]) => name === 'ringfold_sync.position')) throw this.file?.notAMirror();
    const [row] = await this.work.rows<[string]>('from ringfold_sync.position');
    return row && JSON.parse(row[0]);
  }

  private async checkOrigin(stored: Position, own: Position): Promise<void> {
    if (this.file === undefined) return;
    const refuse = (what: string, remedy: string) =>
      new RingfoldError(
        'INVALID_ARGUMENT',
        `${this.file!.name} is a mirror ${what}\n${remedy}, name another file, or delete this one`,
      );
    if (stored.clusterId !== own.clusterId && !(await this.isRestoredFrom(stored)))
      throw refuse(`of cluster ${stored.clusterId}, but this is cluster ${own.clusterId}`, 'Check --address');
    const who = ({ account }: Position) => (account === '' ? 'no account' : `the account '${account}'`);
    if (stored.account !== own.account)
      throw refuse(`made with ${who(stored)}, but you use ${who(own)}`, 'Check RINGFOLD_TOKEN');
  }

  /**
   * Whether this cluster was restored from the mirror's. A restored cluster has a new id, and recognises the
   * checkpoints of the cluster that was backed up.
   */
  private async isRestoredFrom({ checkpoint }: Position): Promise<boolean> {
    if (checkpoint === undefined) return true;
    const { client, callOptions } = this.work.source;
    try {
      for await (const _ of client.subscribe({ ...callOptions, from: { checkpoint } })) break;
      return true;
    } catch (thrown) {
      const { code, details } = RingfoldError.from(thrown);
      if (code !== 'INVALID_CHECKPOINT') throw thrown;
      return details.reason !== undefined && details.reason !== 'otherCluster';
    }
  }

  /** Erases the old rows before the long load begins, so that an interrupted load does not leave them. */
  private clear(position: Position): Promise<Position> {
    return this.commit(async () => {
      await this.work.run(createTablesSql());
      return position;
    });
  }

  private async follow(
    position: Position,
    model: ReadableModel,
    tables: readonly TableName[],
  ): Promise<void> {
    await this.commit(async () => {
      // The tables hold only retained events, so those that were truncated since the last update are not missing.
      const checkpoint = position.checkpoint && pastTruncations(position.checkpoint);
      const updated = await updateTables(this.work, { model, tables, checkpoint });
      // Check that rights and model are unchanged. The client resumes after a change of rights, so the rows could be a
      // mix of masked and unmasked ones.
      const { client, callOptions } = this.work.source;
      if (shapeOf(await client.readableModel(callOptions)) !== position.shape)
        throw new RingfoldError('UNAVAILABLE', 'your rights or the model changed during the load: try again');
      const needsRewrite = position.needsRewrite || updated.hasErased;
      return { ...position, checkpoint: updated.checkpoint, needsRewrite };
    });
  }

  /**
   * Changes the tables and their position atomically. Then rewrites the file if it holds erased data. After a crash in
   * between, the next update rewrites it.
   */
  private async commit(change: () => Promise<Position>): Promise<Position> {
    const { work, file } = this;
    await work.run('begin');
    let position: Position;
    try {
      position = await change();
      await work.run(storeSql(position));
      await work.run('commit');
    } catch (thrown) {
      await work.rows('rollback').catch(() => undefined);
      throw thrown;
    }
    if (!position.needsRewrite) return position;
    const rewritten = { ...position, needsRewrite: false };
    work.source.report('rewriting the mirror');
    await file?.rewrite(storeSql(rewritten));
    return rewritten;
  }
}

function shapeOf({ aggregates, otherAggregates = [], otherCode = [] }: ReadableModel): string {
  return fingerprintOf(DERIVATION_VERSION, createTablesSql(), aggregates, otherAggregates, ...otherCode);
}

function storeSql(position: Position): string {
  return `delete from ringfold_sync.position;
    insert into ringfold_sync.position values (${quoted(JSON.stringify(position))})`;
}

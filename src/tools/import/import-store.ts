import type { ImportedProfileReport, ReportResult } from '../../client/report-types.js';
import type { CallOptions, Client } from '../../client/types.js';
import type { Session } from '../terminal/session.js';

/** The calls that an import makes. A dry run answers them without writing. */
export type ImportStore = Pick<
  Client,
  'appendMany' | 'getMany' | 'read' | 'find' | 'subscribe' | 'restore' | 'person' | 'readableModel'
> & { report(report: ImportedProfileReport, options?: CallOptions): Promise<ReportResult> };

/** The part of a session that an import uses. It cannot print. */
export type Connection = Pick<Session, 'withClient' | 'callOptions' | 'stopped'>;

/** `backup --every` names its backups by their time, and continues or deletes no backup with another name. */
import { momentText } from '../../../lib/time/moment.js';
import { nameOf } from '../files/files.js';

const REGULAR_NAME = /^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/;

export function scheduledBackupName(timeMs: number): string {
  return momentText(timeMs).replace(/:/g, '-');
}

export function isScheduled(directory: string): boolean {
  return REGULAR_NAME.test(nameOf(directory));
}

/** Returns the time in the name of a scheduled backup. */
export function scheduledTimeMs(directory: string): number {
  return Date.parse(nameOf(directory).replace(REGULAR_NAME, '$1:$2:$3'));
}

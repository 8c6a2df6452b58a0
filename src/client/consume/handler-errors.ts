/** Errors with which Ringfold's own handlers steer a consumer. The package does not export them. */

/** Parks the event at once, whatever `onFailure` says. */
export class ParkEvent extends Error {}

/** Leaves the event of a closing consumer to the next process, without counting a failure. */
export class HandBackEvent extends Error {}

/** Reads the ids of checkpoints. That of a view has its kind, name and version: `index/email/1`. */
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { ViewName } from '../../core/view-builds.js';

export function isEarlierVersion(id: string, { kind, name, version }: ViewName): boolean {
  return id.startsWith(`${kind}/${name}/`) && versionIn(id) < version;
}

export function isViewId(id: string): boolean {
  return id.startsWith('index/') || id.startsWith('projection/');
}

/** Whether the view comes from a model file. */
export function isOwnViewId(id: string): boolean {
  return isViewId(id) && !isBuiltInViewVersion(versionIn(id));
}

export function isBuiltInIndexId(id: string): boolean {
  return id.startsWith('index/') && isBuiltInViewVersion(versionIn(id));
}

function versionIn(id: string): number {
  return Number(id.slice(id.lastIndexOf('/') + 1));
}

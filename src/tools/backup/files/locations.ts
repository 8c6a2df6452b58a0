/** A location is a path or `s3://bucket/prefix`. These functions do for both what `node:path` does for paths. */
import path from 'node:path';

const S3_SCHEME = 's3://';

export function isInS3(location: string): boolean {
  return location.startsWith(S3_SCHEME);
}

/** Joins and normalises. In S3, `..` never leaves the bucket. */
export function join(location: string, ...names: string[]): string {
  if (!isInS3(location)) return path.join(location, ...names);
  const [bucket, ...prefix] = location.slice(S3_SCHEME.length).split('/');
  return `${S3_SCHEME}${bucket}${path.posix.join('/', ...prefix, ...names).replace(/\/$/, '')}`;
}

/** The parent of a bucket or of the root directory is itself. */
export function parentOf(location: string): string {
  return join(location, '..');
}

/** Returns the last segment. */
export function nameOf(location: string): string {
  return path.basename(absolute(location));
}

/** Returns one spelling for each location, apart from symbolic links. */
export function absolute(location: string): string {
  return isInS3(location) ? join(location) : path.resolve(location);
}

/** Returns the path from a directory to a location. Between two stores or buckets, that is the absolute location. */
export function relative(directory: string, location: string): string {
  const [from, to] = [absolute(directory), absolute(location)];
  if (!isInS3(from) && !isInS3(to)) return path.relative(from, to);
  const rootOf = (one: string) => one.split('/', 3).join('/');
  return rootOf(from) === rootOf(to) ? path.posix.relative(`/${from}`, `/${to}`) : to;
}

/** The inverse of `relative`. */
export function resolve(directory: string, way: string): string {
  return isInS3(way) || path.isAbsolute(way) ? way : join(directory, way);
}

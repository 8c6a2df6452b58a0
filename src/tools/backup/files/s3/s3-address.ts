import { invalidArgument } from '../../../../core/errors.js';
import { join } from '../locations.js';

/** A bucket and a key. The fields are spelled as in the requests of the S3 SDK. */
export interface S3Address {
  Bucket: string;
  /** Empty for the bucket itself. */
  Key: string;
}

/** Accepts more bucket names than AWS does, because older buckets and other stores use capitals and underscores. */
const BUCKET_NAME = /^[a-z0-9][\w.-]*$/i;
/**
 * AWS reserves these endings for directory buckets and their access points. They do not list a prefix without a final
 * slash, do not sort listings, and do not support Content-MD5. `kindOf` and the uploads rely on all three.
 */
const DIRECTORY_BUCKET = /--xa?-s3$/;

/** @throws INVALID_ARGUMENT */
export function addressOf(location: string): S3Address {
  const [, , Bucket = '', ...segments] = join(location).split('/');
  // The location is not repeated, because it may contain a secret.
  if (!BUCKET_NAME.test(Bucket))
    throw invalidArgument(
      'a location in S3 is written s3://bucket/prefix. Put the server in AWS_ENDPOINT_URL, and the credentials in ' +
        'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    );
  if (DIRECTORY_BUCKET.test(Bucket))
    throw invalidArgument(
      `${Bucket} is a directory bucket, which cannot hold backups. Use a general purpose bucket`,
    );
  return { Bucket, Key: segments.join('/') };
}

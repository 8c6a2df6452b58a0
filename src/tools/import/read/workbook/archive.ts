import { unzipSync } from 'fflate';
import { RingfoldError } from '../../../../core/errors.js';
import { asBuffer } from '../../../../lib/binary/bytes.js';

/** Size of an Excel workbook, packed or unpacked. Past this limit, the file is refused. Save the sheet as CSV. */
const WORKBOOK_BYTES_MAX = 256 * 1024 * 1024;
/** Real workbooks unpack to less than 50 times their size, and a zip bomb to a thousand times. */
const UNPACKED_FACTOR_MAX = 100;
const UNPACKED_BYTES_ALWAYS_ALLOWED = 16 * 1024 * 1024;
const WORKBOOK_PART = 'xl/workbook.xml';
const NEEDED_PART = /^xl\/(?!pivot|drawings|charts|theme|externalLinks|calcChain).*\.xml(?:\.rels)?$/;
const SAVE_AS = 'save it as .xlsx or CSV';

/** Other kinds of zip file, each recognised by a typical part. */
const OTHER_KINDS: readonly (readonly [part: RegExp, advice: string])[] = [
  [/^content\.xml$/, `it is an OpenDocument file (.ods): ${SAVE_AS}`],
  [/^Index(?:\.zip$|\/.*\.iwa$)/, 'it is a file of Apple Numbers: export it as Excel or CSV'],
  [/^xl\/workbook\.bin$/, `it is a binary workbook (.xlsb): ${SAVE_AS}`],
  [/^(?:word|ppt)\//, 'it is a document of Word or PowerPoint: export the data as CSV or JSON'],
];

/** Returns the XML files of a workbook by their paths. @throws INVALID_ARGUMENT for any other zip file */
export async function workbookParts(
  input: AsyncIterable<Uint8Array>,
  fileName: string,
): Promise<Map<string, Buffer>> {
  const bytes = await readBounded(input, fileName);
  const names: string[] = [];
  let unpackedBytes = 0;
  // List the parts first, so that nothing is unpacked needlessly. No part unpacks to more than its listed size.
  unzip(bytes, fileName, (name, sizeBytes) => {
    names.push(name);
    if (NEEDED_PART.test(name)) unpackedBytes += sizeBytes;
    return false;
  });
  if (!names.includes(WORKBOOK_PART)) {
    const other = OTHER_KINDS.find(([part]) => names.some((name) => part.test(name)));
    throw workbookError(fileName, other?.[1] ?? 'it is a zip archive: unpack it and import the files in it');
  }
  if (unpackedBytes > WORKBOOK_BYTES_MAX) throw tooLarge(fileName);
  if (unpackedBytes > Math.max(UNPACKED_BYTES_ALWAYS_ALLOWED, bytes.length * UNPACKED_FACTOR_MAX)) {
    const reason = `it would unpack to more than ${UNPACKED_FACTOR_MAX} times its size: save the sheet as CSV`;
    throw workbookError(fileName, reason);
  }
  const parts = unzip(bytes, fileName, (name) => NEEDED_PART.test(name));
  return new Map(Object.entries(parts).map(([name, part]) => [name, asBuffer(part)]));
}

export function workbookError(fileName: string, reason: string, cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', `${fileName}: ${reason}`, { cause });
}

async function readBounded(input: AsyncIterable<Uint8Array>, fileName: string): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of input) {
    sizeBytes += chunk.length;
    if (sizeBytes > WORKBOOK_BYTES_MAX) throw tooLarge(fileName);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function unzip(bytes: Uint8Array, fileName: string, isWanted: (name: string, sizeBytes: number) => boolean) {
  try {
    return unzipSync(bytes, {
      filter: ({ name, size, originalSize }) => isWanted(name, Math.max(size, originalSize)),
    });
  } catch (thrown) {
    throw workbookError(
      fileName,
      'the workbook or zip archive is damaged: copy or download it again',
      thrown,
    );
  }
}

function tooLarge(fileName: string): RingfoldError {
  const reason = `it unpacks to more than ${WORKBOOK_BYTES_MAX / 2 ** 20} MiB: import the data as CSV, which can have any size`;
  return workbookError(fileName, reason);
}

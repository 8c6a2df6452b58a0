export class NoAnswer extends Error {}

/** Rejects with `NoAnswer` if the answer takes too long. The statement is not cancelled on the server. */
export function answerWithin<Answer>(timeoutMs: number, answer: Promise<Answer>): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(new NoAnswer(`no answer within ${timeoutMs / 1000} s`));
    // After a pause of this process, the answer may be in the socket already. Immediates run after socket reads.
    const timer = setTimeout(() => setImmediate(giveUp), timeoutMs);
    answer.then(resolve, reject).then(() => clearTimeout(timer));
  });
}

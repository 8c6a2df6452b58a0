/** The recorded model and a node's declaration ↔ JSON, as messages carry them. An empty text stands for none. */
import { MODEL_DECLARATION, RECORDED_MODEL } from '../core/cluster/recorded-model.js';

/** A restore brings the text from outside the cluster, so `fromWire` checks its form, and throws. */
function checkedJson<Value>(schema: { parse(json: unknown): Value }) {
  return {
    toWire: (value: Value | undefined): string | undefined => value && JSON.stringify(value),
    fromWire: (text: string | null | undefined): Value | undefined =>
      text ? schema.parse(JSON.parse(text)) : undefined,
  };
}

export const recordedModelJson = checkedJson(RECORDED_MODEL);
export const declarationJson = checkedJson(MODEL_DECLARATION);

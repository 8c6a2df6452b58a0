import { gapsText, type ModelSummary, modelGaps } from '../../../core/model/model-summary.js';
import type { Logger } from '../../../ports/logger.js';

/** Differences that are remembered as told. */
const WARNINGS_MAX = 100;

/** Tells the operator when other nodes have something in their models that this one lacks. */
export class ModelWatch {
  private readonly own: ModelSummary;
  private readonly logger: Logger;
  private readonly told = new Set<string>();

  constructor(own: ModelSummary, logger: Logger) {
    this.own = own;
    this.logger = logger;
  }

  /** @param model empty: the node's version does not say */
  note(nodeId: string, model: ModelSummary): void {
    const gaps = modelGaps(this.own, model);
    const lacking = gapsText(gaps);
    if (lacking === '' || this.told.has(lacking) || this.told.size >= WARNINGS_MAX) return;
    this.told.add(lacking);
    const effect = gaps.some(({ stage }) => stage !== undefined)
      ? 'Events are stored here without passing that stage'
      : 'Appends and lookups that need it fail here';
    this.logger.error(
      { otherNodeId: nodeId },
      `the model of this node lacks ${lacking}, which node ${nodeId} has. ${effect}: ` +
        'start this node again with the same --model files as the others',
    );
  }
}

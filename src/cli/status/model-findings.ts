import type { ModelStatus, UnreadableData } from '../../core/cluster-admin.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { failedFoldText, loopingFunctionText } from '../../core/fold-problems.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { fingerprintOf } from '../../core/model/fingerprint.js';
import { gapsText, lossesText, type ModelSummary } from '../../core/model/model-summary.js';
import { shortId } from '../../core/short-id.js';
import { counted, printable } from '../../lib/text/printable.js';
import { momentText } from '../../lib/time/moment.js';
import type { ClusterStatus, MemberStatusView } from './cluster-status.js';
import type { Finding } from './finding.js';

type Members = readonly MemberStatusView[];
/** For example, `nodes 1a2b, 3c4d`. */
type NameNodes = (members: Members) => string;

/** Checks the nodes' models. A two-step rollout causes only warnings, because scripts wait until no problem is left. */
export function modelFindings({ members, featureLevel }: ClusterStatus): Finding[] {
  const name: NameNodes = (some) =>
    `${some.length === 1 ? 'node' : 'nodes'} ${some.map(({ member }) => shortId(member.nodeId)).join(', ')}`;
  const reporting = members.filter(({ node }) => node?.modelStatus !== undefined);
  const gaps = lacking(members, name);
  return [
    ...(gaps.length > 0 ? gaps : differing(reporting, name)),
    ...rollout(reporting, name),
    ...unreadable(members, name),
    ...failing(reporting, name),
    ...folds(reporting, name),
    ...failedSegments(reporting, name),
    ...replaced(reporting, name),
    ...(featureLevel < FEATURE_LEVELS.uniqueKeys ? notEnforced(reporting) : []),
  ];
}

function statusOf({ node }: MemberStatusView) {
  return node!.modelStatus!;
}

function lacking(members: Members, name: NameNodes): Finding[] {
  return members.flatMap((view): Finding[] => {
    const { modelLacks = [], modelAwaits = [] } = view;
    const subject = `the model of ${name([view])}`;
    if (modelLacks.length > 0) {
      const message = `${subject} lacks ${gapsText(modelLacks)}. Restart it with the same --model files as the others`;
      return [{ severity: 'problem', kind: 'model_lacks', message, nodeIds: [view.member.nodeId] }];
    }
    if (modelAwaits.length === 0) return [];
    const message = `${subject} lacks ${gapsText(modelAwaits)}. Give it the new model before any node drops --previous-model`;
    return [{ severity: 'warning', kind: 'model_lacks', message, nodeIds: [view.member.nodeId] }];
  });
}

/**
 * Warns if the nodes' models differ. It compares only nodes in the same step of a rollout, because those in the first
 * step also have parts of the previous model.
 */
function differing(members: Members, name: NameNodes): Finding[] {
  return [...Map.groupBy(members, (view) => statusOf(view).hasPrevious).values()].flatMap(
    (inStep): Finding[] => {
      // A node of the previous release names no code.
      const namesCode = inStep.every((view) => statusOf(view).codeFingerprint > 0);
      const nameOf = ({ fingerprint, codeFingerprint }: ModelStatus) =>
        namesCode ? fingerprintOf(fingerprint, codeFingerprint) : fingerprint;
      const groups = [...Map.groupBy(inStep, (view) => nameOf(statusOf(view)))];
      if (groups.length < 2) return [];
      const models = groups.map(([fingerprint, some]) => `${fingerprint} on ${name(some)}`).join('; ');
      const message = `the models differ, such as in folds, rules, masks or retention: ${models}. Give all nodes the same model files`;
      return [{ severity: 'warning', kind: 'models_differ', message }];
    },
  );
}

function rollout(members: Members, name: NameNodes): Finding[] {
  const inStepOne = members.filter((view) => statusOf(view).hasPrevious);
  if (inStepOne.length === 0) return [];
  const message =
    `a rollout is in its first step on ${name(inStepOne)}: appends follow the previous model, and retention is paused. ` +
    'Once all nodes have the new model, restart each without --previous-model';
  return [{ severity: 'warning', kind: 'model_rollout', message }];
}

function unreadable(members: Members, name: NameNodes): Finding[] {
  const reports = members.flatMap(({ node }) => node?.modelStatus?.unreadable ?? []);
  const withModel = members.filter(({ node }) => node?.model.length);
  return [...Map.groupBy(reports, unreadableText)].flatMap(([what, parts]): Finding[] => {
    const outdated = withModel.filter(({ node }) => !canRead(node!.model, parts[0]!));
    if (outdated.length === 0) return [];
    const failed = parts.reduce((sum, { failedLookups }) => sum + failedLookups, 0);
    const hasNoReader = outdated.length === members.length;
    const outlook = hasNoReader ? 'the next lookup will fail' : 'other nodes have answered the lookups';
    const effect = failed > 0 ? `${counted(failed, 'lookup')} failed` : outlook;
    const message =
      `${name(outdated)} cannot read ${what}: ${effect}. ` +
      `Restart ${outdated.length === 1 ? 'it' : 'them'} with the model that wrote this data`;
    const isOutage = hasNoReader || (failed > 0 && outdated.length === withModel.length);
    return [{ severity: isOutage ? 'problem' : 'warning', kind: 'model_unreadable', message }];
  });
}

function canRead(model: ModelSummary, { aggregate, event, version }: UnreadableData): boolean {
  const known = model.find(({ type }) => type === aggregate);
  if (known === undefined) return false;
  if (event === '') return known.stateVersion >= version;
  return known.events.some((one) => one.type === event && one.version >= version);
}

function unreadableText({ aggregate, event, version }: UnreadableData): string {
  if (event !== '') return gapsText([{ aggregate, event, eventVersion: version }]);
  const stateVersion = hasBuiltInFields({ stateVersion: version })
    ? 'a built-in state version'
    : `state version ${version}`;
  return `truncated streams of aggregate '${aggregate}' with ${stateVersion}`;
}

/**
 * Reports write keys whose messages the model fails on. For a browser's key that is only a warning: the key is public,
 * and a stranger's message must not make the cluster degraded.
 */
function failing(members: Members, name: NameNodes): Finding[] {
  const reports = members.flatMap((view) => statusOf(view).faults.map((fault) => ({ view, ...fault })));
  return [...Map.groupBy(reports, ({ keyName }) => keyName)].map(([key, parts]): Finding => {
    const causes = [...new Set(parts.map(({ cause }) => printable(cause)))].join('; ');
    const failures = parts.reduce((sum, part) => sum + part.failures, 0);
    const last = momentText(Math.max(...parts.map(({ lastAtMs }) => lastAtMs)));
    const nodes = name([...new Set(parts.map(({ view }) => view))]);
    const lostSinceMs = Math.min(...parts.map((part) => part.lostSinceMs));
    const remedy =
      lostSinceMs === 0
        ? `The sender gets status 503, and repeats only for a while. See \`ringfold write-key warnings ${key}\`, mend the model, and restart the nodes`
        : `WooCommerce does not repeat them. See \`ringfold write-key rejected ${key}\`, mend the model, and restart the nodes. ` +
          `Then import the orders and customers that have changed from ${momentText(lostSinceMs)} until that restart`;
    return {
      severity: parts[0]!.isBrowser ? 'warning' : 'problem',
      kind: 'model_failing',
      message: `messages of the write key '${key}' are not stored: ${causes}. ${counted(failures, 'failure')} through ${nodes}, the last at ${last}. ${remedy}`,
    };
  });
}

function failedSegments(members: Members, name: NameNodes): Finding[] {
  const reports = members.flatMap((view) =>
    statusOf(view).failedSegments.map((segment) => ({ view, ...segment })),
  );
  return [...Map.groupBy(reports, (report) => report.name)].map(([segment, parts]) => ({
    severity: 'problem',
    kind: 'segment_failed',
    message:
      `segment '${segment}' has failed on ${name(parts.map(({ view }) => view))}, so its memberships there are stale: ` +
      `${parts[0]!.reason}. Define it again, run \`ringfold segments delete ${segment}\`, or go back to the earlier model`,
  }));
}

/** These are warnings, because their remedy is a rolling restart, which waits until no problem is left. */
function folds(members: Members, name: NameNodes): Finding[] {
  const reports = members.flatMap((view) => {
    const { failedFolds, loopingFunctions } = statusOf(view);
    return [
      ...failedFolds.map((fold) => ({ view, kind: 'fold_failed' as const, text: failedFoldText(fold) })),
      ...loopingFunctions.map((loop) => ({
        view,
        kind: 'function_looping' as const,
        text: loopingFunctionText(loop),
      })),
    ];
  });
  return [...Map.groupBy(reports, ({ text }) => text)].map(([text, parts]) => ({
    severity: 'warning',
    kind: parts[0]!.kind,
    message: `on ${name(parts.map(({ view }) => view))}, ${text}`,
  }));
}

function notEnforced(members: Members): Finding[] {
  return [...new Set(members.flatMap((view) => statusOf(view).uniqueIndexes))].map((index) => ({
    severity: 'warning',
    kind: 'unique_not_enforced',
    message: `the unique index '${index}' only reports duplicates. It refuses a taken key after \`ringfold upgrade\``,
  }));
}

function replaced(members: Members, name: NameNodes): Finding[] {
  const replacing = members.filter((view) => statusOf(view).losses.length > 0);
  return [...Map.groupBy(replacing, (view) => lossesText(statusOf(view).losses))].map(([text, some]) => ({
    severity: 'warning',
    kind: 'customer_replaced',
    message: `the model of ${name(some)} ${text}`,
  }));
}

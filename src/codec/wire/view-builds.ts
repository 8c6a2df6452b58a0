import type { NodeBuilds, ViewName } from '../../core/view-builds.js';
import type { ringfold } from '../generated/messages.js';
import type { MessageCoding } from '../method.js';
import { each, plain, v1 } from '../plain.js';

export function viewKindOf(kind: string): ViewName['kind'] {
  return kind === 'index' ? 'index' : 'projection';
}

export const nodeBuildsCoding: MessageCoding<NodeBuilds, ringfold.v1.INodeBuilds, ringfold.v1.NodeBuilds> =
  plain(v1.NodeBuilds, { views: each(plain(v1.NodeBuild, { kind: viewKindOf })) });

import type { SegmentMembers } from '../api.js';
import { useSession } from '../session.js';
import { useColumns } from './column-choice.js';
import { pageSurvey } from './load-survey.js';
import { PersonTable } from './person-table.js';

interface MemberTableProps {
  segment: string;
  members: SegmentMembers['members'];
  /** The segment has no other page. */
  isWhole: boolean;
}

/** A page of a segment's members. They come without sales and activity. */
export function MemberTable({ segment, members, isWhole }: MemberTableProps) {
  const persons = members.map(({ personId, ...member }) => ({ ...member, id: personId }));
  const survey = pageSurvey(useSession(), `members ${segment}`, persons, isWhole);
  const { shown } = useColumns({ survey, persons }, { hasLastSeen: false, hasSales: false, isSegment: true });
  return <PersonTable persons={persons} columns={shown} />;
}

/** The JSON of reports in the HTTP API. */
import { z } from 'zod';
import {
  orderSchema,
  paymentSchema,
  profileSchema,
  refundSchema,
  reportSchema,
} from '../../features/reports/report-schema.js';
import { listOf, named, Problem } from './schemas.js';

named('ReportedOrder', orderSchema);
named('ReportedPayment', paymentSchema);
named('ReportedRefund', refundSchema);
named('ReportedProfile', profileSchema);
const Report = named('Report', reportSchema);
export const Reports = named('Reports', z.union([Report, z.array(Report)]));

export const Reported = named(
  'Reported',
  z.object({
    status: z
      .enum(['stored', 'unchanged', 'suppressed', 'refused'])
      .describe('`refused` occurs only in a list.'),
    customerId: z.string().optional().describe('The customer who has the sale or profile.'),
    events: listOf(z.object({ type: z.string(), data: z.unknown() })).describe(
      'What this call has appended.',
    ),
    warnings: listOf(z.object({ code: z.string(), message: z.string() })),
    problem: Problem.optional(),
  }),
);
export const ReportResults = named('ReportResults', z.union([Reported, listOf(Reported)]));

export type Reported = z.output<typeof Reported>;

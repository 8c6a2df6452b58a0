/** What the console reads of a person's orders. It cannot import the API's schema, whose module needs Node.js. */

export interface Order {
  readonly id: string;
  readonly shop?: string;
  readonly placedAt?: string;
  readonly cancelledAt?: string;
  readonly currency: string;
  readonly totalMinor: number;
  readonly cancelledMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
  readonly netSalesMinor: number;
  readonly sources: readonly string[];
  readonly isDoubtful: boolean;
}

export interface OrderPage {
  readonly orders: readonly Order[];
  readonly orderCount: number;
  readonly netSales: readonly { readonly currency: string; readonly amountMinor: number }[];
  readonly copies: readonly { readonly customerId: string; readonly revision: number }[];
  readonly isPartial: boolean;
  readonly nextPageToken?: string;
}

import type { Money } from '../../core/shop/customer-events.js';
import { counted } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { BadLine } from '../bad-line.js';
import type { KeyedEvent } from '../keyed-event.js';
import { plainWord } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';
import type { Remark } from '../remark.js';
import type { ReadyMapping } from './ready-mapping.js';
import { moneyIn, orderEvents, refundOf, type ShopOrder, totalOf, unknownStatus } from './shop-order.js';
import { itemsOf, packedRefunds, quantityOf } from './woocommerce-items.js';

/** WooCommerce's statuses as its translations and common extensions write them. */
const STATUS_WORDS = {
  completed:
    'completed complete paid delivered abgeschlossen fertiggestellt terminée terminé completado completato afgerond voltooid',
  processing: 'processing shipped inBearbeitung enCours procesando inLavorazione inBehandeling',
  refunded: 'refunded erstattet rückerstattet remboursée remboursé reembolsado rimborsato terugbetaald',
  unpaid:
    'pending pendingPayment onHold zahlungAusstehend inWartestellung wartend enAttente attentePaiement pendienteDePago enEspera inAttesaDiPagamento inSospeso wachtendOpBetaling inDeWacht',
  partlyPaid: 'partially-paid partial-payment',
  cancelled: 'cancelled canceled storniert annulée annulé cancelado annullato geannuleerd',
  /** Orders that were never placed. */
  notPlaced: 'failed fehlgeschlagen échouée fallido fallito mislukt checkout-draft auto-draft draft trash',
};
type Status = keyof typeof STATUS_WORDS;

const STATUSES: ReadonlyMap<string, Status> = new Map(
  Object.entries(STATUS_WORDS).flatMap(([status, words]) =>
    words.split(' ').map((word) => [plainWord(word), status as Status] as const),
  ),
);
const PAID_ON_DELIVERY =
  /^cod$|cashondelivery|nachnahme|alalivraison|contra?r?eembolso|contrassegno|rembours$/;

/** https://woocommerce.com/document/import-and-export-of-woocommerce-orders, and orders of the REST API. */
export const WOOCOMMERCE_ORDERS: ReadyMapping = {
  recognisedBy: ['number', 'date', 'status', 'total'],
  columns: {
    number: [
      'order_number',
      'order_id',
      'Order',
      'number',
      'Bestellnummer',
      'Bestell-Nr.',
      'Numéro de commande',
      'Número de pedido',
      'Numero ordine',
      'Bestelnummer',
    ],
    internalId: ['order_id', 'id'],
    date: [
      'order_date',
      'date_created_gmt',
      'date_created',
      'Date',
      'Datum',
      'Bestelldatum',
      'Date de commande',
      'Fecha',
      'Fecha del pedido',
      'Data',
      'Data ordine',
      'Besteldatum',
    ],
    paidAt: ['paid_date', 'date_paid_gmt', 'date_paid', 'Bezahlt am', 'Zahlungsdatum', 'Date de paiement'],
    status: ['status', 'order_status', 'Bestellstatus', 'État', 'Statut', 'Estado', 'Stato'],
    total: [
      'order_total',
      'total',
      'Order Total Amount',
      'Summe',
      'Gesamtsumme',
      'Gesamt',
      'Gesamtbetrag',
      'Bestellsumme',
      'Montant total',
      'Total de la commande',
      'Total del pedido',
      'Totale',
      'Totale ordine',
      'Totaal',
      'Total Amount',
      'N. Revenue (formatted)',
    ],
    netSales: ['N. Revenue', 'Net Sales'],
    currency: ['order_currency', 'currency', 'Währung', 'Devise', 'Moneda', 'Valuta'],
    refunded: [
      'refunded_total',
      'order_refund',
      'total_refunded',
      'Order Refund Amount',
      'Refund Amount',
      'Refunded Amount',
      'Refund Total',
      'Erstattet',
      'Rückerstattung',
    ],
    refunds: 'refunds.total',
    packedRefunds: ['refund_items', 'refunds'],
    reference: 'transaction_id',
    method: [
      'payment_method',
      'payment_method_title',
      'Zahlungsmethode',
      'Zahlungsart',
      'Mode de paiement',
      'Método de pago',
    ],
    customerNumber: ['customer_id', 'customer_user', 'Kundennummer', 'Kunden-Nr.'],
    email: [
      'customer_email',
      'billing_email',
      'billing.email',
      'Email (Billing)',
      'Email',
      'E-Mail',
      'E-Mail-Adresse',
      'Adresse e-mail',
      'Correo electrónico',
      'Indirizzo email',
      'E-mailadres',
    ],
    firstName: [
      'billing_first_name',
      'billing.first_name',
      'First Name (Billing)',
      'First Name',
      'Vorname',
      'Prénom',
      'Nombre',
      'Nome',
      'Voornaam',
    ],
    lastName: [
      'billing_last_name',
      'billing.last_name',
      'Last Name (Billing)',
      'Last Name',
      'Nachname',
      'Nom',
      'Apellidos',
      'Cognome',
      'Achternaam',
    ],
    sku: ['line_items.sku', 'item_sku', 'SKU', 'Artikelnummer'],
    itemName: ['line_items.name', 'item_name', 'Product Name', 'Produktname', 'Artikelname'],
    itemPrice: ['line_items.price', 'Item Cost', 'Item Price', 'Product Price', 'Artikelpreis'],
    itemTotal: ['line_items.total', 'item_total', 'Order Line Total', 'Line Total'],
    packedItems: 'line_items',
    products: 'Product(s)',
    name: ['Customer', 'Customer Name'],
    quantity: [
      'line_items_count',
      'line_items.quantity',
      'item_quantity',
      'Items Sold',
      'Items',
      'Quantity',
      'Qty',
      'Quantity (- Refund)',
      'Artikel',
      'Artikelanzahl',
      'Anzahl',
      'Menge',
      'Articles',
      'Quantité',
      'Artículos',
      'Cantidad',
      'Articoli',
      'Quantità',
      'Aantal',
    ],
  },
  customerId: ['email', 'customerNumber'],
  rowsOf: 'number',
  timeZone: 'UTC',
  events: [
    {
      type: 'name-changed',
      key: 'name-{firstName}-{lastName}',
      time: 'date',
      when: [
        { column: 'firstName', given: true },
        { column: 'lastName', given: true },
      ],
      data: { name: { join: ['firstName', 'lastName'] } },
    },
    {
      type: 'email-changed',
      key: 'email-{email}',
      time: 'date',
      when: [{ column: 'email', given: true }],
      data: { email: { column: 'email', as: 'email' } },
    },
  ],
  reasonToLeaveOut: (record) =>
    statusOf(record) === 'notPlaced' ? `with status "${shorten(record.text('status'), 30)}"` : undefined,
  sales: {
    eventsOf,
    isRefundRow,
    guestId: '0',
    numberedColumns: /^line_item_\d+$|^Product Item \d+ (?:Name|SKU|Quantity|Total)$/i,
    amounts: ['total', 'refunded', 'itemPrice'],
    dates: ['date', 'paidAt'],
    orderColumns: ['total', 'status', 'refunded', 'date', 'paidAt'],
    lines: ['quantity', 'sku', 'itemName', 'itemPrice'],
  },
  unneededColumns: [
    '(?:order |cart )?(?:subtotal|discount|shipping|tax|fee)(?: total| amount)?(?: tax)?|total tax|prices include tax',
    '(?:tax lines|shipping lines|fee lines|coupon lines) .*|line items (?:subtotal|taxes|total tax).*|refunds (?:id|reason|total tax)',
  ],
};

const PAID_PART_UNKNOWN: Remark = {
  code: 'paid-part-unknown',
  text: (orders) =>
    `${counted(orders, 'order')} had the status partially paid, but the paid part is unknown. With a time of payment or a refund the whole total counts as paid, and otherwise nothing. If the file has the paid amount, write a mapping.`,
};

const REFUND_WITHOUT_ORDER: Remark = {
  code: 'refund-without-order',
  text: (orders) =>
    `The file has only the refund of ${counted(orders, 'order')}, so only the refund was read. Import the report of the period in which the order was placed too.`,
};

function eventsOf(record: MappedRecord): KeyedEvent[] {
  const refundRows = record.rows.filter(isRefundRow);
  if (refundRows.length === 0) return orderEvents(record, orderOf(record), ['reference']);
  const orderRow = record.rows.find((row) => !isRefundRow(row));
  const order = orderOf(orderRow ?? refundRows[0]!);
  const [at] = refundRows.flatMap((row) => row.date('date') ?? []).sort((a, b) => a.getTime() - b.getTime());
  const events = orderEvents(record, { ...order, refund: order.refund && { ...order.refund, at } }, [
    'reference',
  ]);
  if (orderRow !== undefined) return events;
  record.remark(REFUND_WITHOUT_ORDER);
  return events.filter(({ type }) => type === 'payment-refunded');
}

/**
 * The Analytics report has a row for each refund. It repeats the order's number and total, and has the refund's date.
 * A refund of shipping alone has neither net sales nor items.
 */
function isRefundRow(row: MappedRecord): boolean {
  if (!TWO_AMOUNTS.some((form) => form.test(row.text('total')))) return false;
  // Only the signs are read, because these cells need not have the decimal sign of the total.
  const figures = [row.text('netSales'), row.text('quantity')].filter(Boolean);
  const isNegative = (figure: string) => /[-−(]/.test(figure);
  return figures.some(isNegative) || (figures.length > 0 && !figures.some((figure) => /[1-9]/.test(figure)));
}

function statusOf(record: MappedRecord): Status | undefined {
  return record.agreed('status', (text) => STATUSES.get(plainWord(text.replace(/^wc-/i, ''))));
}

function orderOf(record: MappedRecord): ShopOrder {
  const { total, deducted } = totalsOf(record);
  const status = statusOf(record);
  const paidAt = record.date('paidAt');
  const refund = refundsOf(record, status, total, deducted);
  const isPaid = paidAt !== undefined || refund !== undefined || isPaidByStatus(record, status);
  if (status === 'partlyPaid') record.remark(PAID_PART_UNKNOWN);
  if (!isPaid && status === undefined) record.remark(unknownStatus(record.text('status')));
  return {
    placedAt: record.date('date'),
    total,
    items: itemsOf(record, total.currency),
    itemCount: quantityOf(record),
    payment: isPaid ? { amount: total, at: paidAt } : undefined,
    refund,
    cancellation: status === 'cancelled' ? { at: undefined } : undefined,
  };
}

/** Matches a cell with two amounts, such as `€40.00 €30.00` or `40,00 € 30,00 €`. */
const TWO_AMOUNTS = [
  /^(?<total>(?<sign>[^\d\s.,'-]{1,4}) ?\d[\d.,' ]{0,30}?) ?(?<net>\k<sign> ?\d[\d.,' ]{0,30})$/,
  /^(?<total>\d[\d.,' ]{0,30}(?<sign>[^\d\s.,'-]{1,4})) ?(?<net>\d[\d.,' ]{0,30}\k<sign>)$/,
];

/** After a refund, the Analytics report has the total and what remains of it in one cell: `€40.00 €30.00`. */
function totalsOf(record: MappedRecord): { total: Money; deducted?: Money } {
  const pattern = TWO_AMOUNTS.find((form) => form.test(record.text('total')));
  if (pattern === undefined) return { total: totalOf(record) };
  const amountIn = (group: string) =>
    totalOf(record.withCells('total', (text) => text.replace(pattern, group)));
  const total = amountIn('$<total>');
  const amountMinor = total.amountMinor - amountIn('$<net>').amountMinor;
  if (amountMinor < 0)
    throw new BadLine(`its total "${record.text('total')}" has two amounts: keep the right one`);
  return { total, deducted: refundOf([{ ...total, amountMinor }]) };
}

/** Whether the status implies a payment. `processing` does, except for cash on delivery. */
function isPaidByStatus(record: MappedRecord, status: Status | undefined): boolean {
  if (status === 'processing') return !PAID_ON_DELIVERY.test(plainWord(record.text('method')));
  return status === 'completed' || status === 'refunded';
}

function refundsOf(
  record: MappedRecord,
  status: Status | undefined,
  total: Money,
  deducted: Money | undefined,
): ShopOrder['refund'] {
  const { currency } = total;
  const packed = packedRefunds(record, currency);
  const amount =
    refundOf([moneyIn(record, 'refunded', currency)]) ??
    refundOf(record.rows.map((row) => moneyIn(row, 'refunds', currency))) ??
    refundOf(packed.map((refund) => refund.amount)) ??
    deducted ??
    // The status alone means that everything was refunded.
    (status === 'refunded' ? refundOf([total]) : undefined);
  return amount && { amount, at: packed[0]?.at };
}

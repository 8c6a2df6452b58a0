export const DATE_ORDERS = ['day-first', 'month-first'] as const;
/** How to read dates like 03/04/2025. */
export type DateOrder = (typeof DATE_ORDERS)[number];

export const DECIMAL_SIGNS = ['point', 'comma'] as const;
/** The sign before the decimals: 1,049.00 has a point, 1.049,00 a comma. */
export type DecimalSign = (typeof DECIMAL_SIGNS)[number];

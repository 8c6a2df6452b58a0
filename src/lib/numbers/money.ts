import currencies from 'currency-codes';

const ISO_DECIMALS = new Map(currencies.data.map(({ code, digits }) => [code, digits]));
let currencyNames: Intl.DisplayNames | undefined;

/**
 * The decimals of a currency's minor unit according to ISO 4217. `Intl` gives the decimals that are customary in shops,
 * which differ for HUF, IDR, IQD and others, so it only answers for currencies that the ISO list lacks, such as DEM.
 *
 * @returns undefined when there is no such currency
 */
export function decimalsOf(currency: string): number | undefined {
  const decimals = ISO_DECIMALS.get(currency.toUpperCase());
  if (decimals !== undefined) return decimals;
  currencyNames ??= new Intl.DisplayNames('en', { type: 'currency', fallback: 'none' });
  if (!/^[A-Z]{3}$/.test(currency) || currencyNames.of(currency) === undefined) return undefined;
  return new Intl.NumberFormat('en', { style: 'currency', currency }).resolvedOptions().maximumFractionDigits;
}

/** `EUR 1,049.00` for 104900 minor units. The amount of an unknown currency is shown as it is. */
export function moneyText(amountMinor: number | bigint, currency: string): string {
  return `${currency} ${formatAmount(amountMinor, currency, 'en-US', {})}`;
}

/** The same amount in the reader's locale: `1.049,00 €`. @param currency has three letters */
export function localMoneyText(amountMinor: number | bigint, currency: string): string {
  return formatAmount(amountMinor, currency, undefined, { style: 'currency', currency });
}

function formatAmount(
  amountMinor: number | bigint,
  currency: string,
  locale: string | undefined,
  options: Intl.NumberFormatOptions,
): string {
  const decimals = decimalsOf(currency) ?? 0;
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  // Intl formats a decimal string exactly, while a division rounds large amounts.
  const amount =
    Number.isSafeInteger(amountMinor) || typeof amountMinor === 'bigint'
      ? (`${amountMinor}e-${decimals}` as `${number}`)
      : amountMinor / 10 ** decimals;
  return new Intl.NumberFormat(locale, { ...options, ...digits }).format(amount);
}

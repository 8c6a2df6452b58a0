/** The text of a cell whose formula has no saved result. */
export const NOT_CALCULATED = '#NOT_CALCULATED!';

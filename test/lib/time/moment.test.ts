import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MomentError, parseMoment } from '../../../src/lib/time/moment.js';
import { timeZone } from '../../../src/lib/time/time-zone.js';

const iso = (text: string, zone?: string) =>
  parseMoment(text, zone === undefined ? undefined : timeZone(zone)!).toISOString();

describe('parseMoment', () => {
  it.each([
    '2024-07-09T18:05:00Z',
    '2024-07-09t18:05:00z',
    '2024-07-09 18:05Z',
    '2024-07-09 18:05:00 UTC',
    '2024-07-09T20:05:00+02:00',
    '2024-07-09T20:05:00.000+0200',
    '2024-07-09 20:05:00 +0200',
    '2024-07-09 20:05:00+02',
    '2024-07-10T00:05:00+06:00',
    '2024-07-09T14:35:00-03:30',
    '2024-07-09T18:05:00-00:00',
  ])('%s is the same instant as the others', (text) => {
    expect(iso(text)).toBe('2024-07-09T18:05:00.000Z');
  });

  it('reads the form that programs write like any other form, or refuses both for the same reason', async () => {
    const digits = (max: number, length = 2) =>
      fc.integer({ min: 0, max }).map((number) => String(number).padStart(length, '0'));
    const outcomeOf = (text: string) => {
      try {
        return iso(text);
      } catch (thrown) {
        return String(thrown);
      }
    };
    const day = fc.tuple(digits(9999, 4), digits(13), digits(32)).map((parts) => parts.join('-'));
    const time = fc.tuple(digits(25), digits(60), digits(60)).map((parts) => parts.join(':'));
    await fc.assert(
      fc.property(day, time, fc.constantFrom('', '.000', '.042'), (day, time, fraction) => {
        expect(outcomeOf(`${day}T${time}${fraction}Z`)).toBe(outcomeOf(`${day} ${time}${fraction} UTC`));
      }),
      { numRuns: 2000 },
    );
  });

  it('begins a day alone at midnight UTC', () => {
    expect(iso('2024-02-29')).toBe('2024-02-29T00:00:00.000Z');
  });

  it('takes 24:00 for the end of the day, and keeps milliseconds', () => {
    expect(iso('2023-12-31T24:00Z')).toBe('2024-01-01T00:00:00.000Z');
    expect(iso('2023-12-31T23:59:59.9Z')).toBe('2023-12-31T23:59:59.900Z');
    expect(iso('2023-12-31T23:59:59.9876543Z')).toBe('2023-12-31T23:59:59.987Z');
  });

  it.each([
    ['2023-02-29', 'there is no 2023-02-29'],
    ['2023-04-31T10:00:00Z', 'there is no 2023-04-31'],
    ['2023-13-01', 'there is no 2023-13-01'],
    ['2023-00-10', 'there is no 2023-00-10'],
    ['2023-04-30T24:01Z', 'there is no 24:01:00'],
    ['2023-04-30T24:00:00.001Z', 'there is no 24:00:00'],
    ['2023-04-30T25:00Z', 'there is no 25:00:00'],
    ['2023-04-30T10:60Z', 'there is no 10:60:00'],
    ['2023-04-30T23:59:60Z', 'there is no 23:59:60'],
    ['2023-04-30T10:00+24:00', 'there is no offset +24:00'],
    ['2023-04-30T10:00+02:60', 'there is no offset +02:60'],
    ['2023-04-30T10:00:00', 'it has no time zone'],
    ['2023-04-30 10:00', 'it has no time zone'],
    ['0000-04-30', 'there was no year 0'],
    ['0001-01-01T00:00+01:00', 'there was no year 0'],
    ['+012023-02-29', 'there is no +012023-02-29'],
    ['+999999-01-01', 'there is no +999999-01-01'],
    ['+275760-09-13T23:59Z', 'it is too far from the present'],
  ])('refuses %s and says why', (text, reason) => {
    expect(() => parseMoment(text)).toThrow(MomentError);
    expect(() => parseMoment(text)).toThrow(reason);
  });

  it.each([
    ...['', 'Parcel 12', '12', '2023', '2023-04', '30.04.2023', '04/30/2023', '1682848800000'],
    ...[
      '2023-4-30',
      '2023-04-30T10Z',
      '2023-04-30Z',
      ' 2023-04-30',
      '2023-04-30\n',
      'Sun, 30 Apr 2023 10:00:00 GMT',
    ],
    ...['2023-04-30T10:00 CET', '2023-04-30T10:00:00  Z', '２０２３-04-30'],
  ])('refuses %j, which is written otherwise', (text) => {
    expect(() => parseMoment(text)).toThrow('must be a time like 2026-01-31');
  });

  it('reads what JavaScript writes', async () => {
    const time = fc.date({ min: new Date('0001-01-01'), noInvalidDate: true });
    await fc.assert(
      fc.property(time, (date) => {
        expect(parseMoment(date.toISOString())).toEqual(date);
      }),
    );
  });
});

describe('parseMoment with a zone', () => {
  it.each([
    ['2024-07-09 18:05', 'Europe/Lisbon', '2024-07-09T17:05:00.000Z'],
    ['2024-12-09 18:05', 'Europe/Lisbon', '2024-12-09T18:05:00.000Z'],
    ['2024-07-09T18:05:30.5', 'Asia/Kathmandu', '2024-07-09T12:20:30.500Z'],
    ['2024-07-09 18:05', '-0330', '2024-07-09T21:35:00.000Z'],
    ['2024-07-09 18:05', 'UTC', '2024-07-09T18:05:00.000Z'],
    // An hour before and after Lisbon's clocks change.
    ['2024-03-31 00:59:59', 'Europe/Lisbon', '2024-03-31T00:59:59.000Z'],
    ['2024-03-31 02:00', 'Europe/Lisbon', '2024-03-31T01:00:00.000Z'],
    // The zone that a text names counts.
    ['2024-07-09T18:05Z', 'Europe/Lisbon', '2024-07-09T18:05:00.000Z'],
    ['2024-10-27T01:30+01:00', 'Europe/Lisbon', '2024-10-27T00:30:00.000Z'],
  ])('%s in %s is %s', (text, zone, expected) => {
    expect(iso(text, zone)).toBe(expected);
  });

  it('reports a time that the clocks skipped or showed twice', () => {
    expect(() => iso('2024-03-31 01:30', 'Europe/Lisbon')).toThrow(
      'clocks of Europe/Lisbon skipped 01:30 on 2024-03-31',
    );
    expect(() => iso('2024-10-27 01:30', 'Europe/Lisbon')).toThrow(
      'clocks of Europe/Lisbon showed 01:30 on 2024-10-27 twice: add the offset that is meant',
    );
  });

  it.each([
    ['2024-07-09', 'America/New_York', '2024-07-09T04:00:00.000Z'],
    // There the clocks change at midnight, which is skipped or comes twice.
    ['2018-11-04', 'America/Sao_Paulo', '2018-11-04T03:00:00.000Z'],
    ['2024-11-03', 'America/Havana', '2024-11-03T04:00:00.000Z'],
  ])('begins the day %s where it begins in %s', (text, zone, expected) => {
    expect(iso(text, zone)).toBe(expected);
  });

  it('reports a day that the calendar of the zone skipped', () => {
    expect(() => iso('2011-12-30', 'Pacific/Apia')).toThrow('calendars of Pacific/Apia skipped 2011-12-30');
  });

  it('finds the instant again from what its clocks show, or says that there are two', async () => {
    const zone = timeZone('Australia/Lord_Howe')!;
    const clocks = new Intl.DateTimeFormat('sv-SE', {
      timeZone: 'Australia/Lord_Howe',
      dateStyle: 'short',
      timeStyle: 'medium',
    });
    const seconds = fc.integer({ min: Date.UTC(1990, 0) / 1000, max: Date.UTC(2030, 0) / 1000 });
    await fc.assert(
      fc.property(seconds, (second) => {
        const shown = clocks.format(second * 1000);
        expect(zone.instantsAt(Date.parse(`${shown.replace(' ', 'T')}Z`))).toContain(second * 1000);
      }),
      { numRuns: 300 },
    );
  });
});

describe('timeZone', () => {
  it.each(['', 'CST', 'Europe/Lisboa', 'Europe', '+25:00', '+2:00', 'local'])('knows no zone %j', (name) => {
    expect(timeZone(name)).toBeUndefined();
  });
});

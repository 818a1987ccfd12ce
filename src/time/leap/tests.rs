//! The worked values of Kleppmann, section 3.1.

use super::*;

/// The real leap seconds from 2012 to 2016, and an invented negative one at the end of 2029.
const TABLE: &str = "# comment\r\n#@\t4133980800\r\n3439756800\t34\t# 1 Jan 2009\r\n3550089600 35\n3644697600 36\n\
                     3692217600 37\n\n4102444800 36";
const POSITIVE: Duration = Duration::from_secs(1_341_100_800);
const NEGATIVE: Duration = Duration::from_secs(1_893_456_000);
const FULL_DAY: Duration = Duration::from_secs(DAY);

fn table() -> LeapSeconds {
    TABLE.parse().unwrap()
}

fn tai(unix: Duration) -> Duration {
    table().tai(unix).unwrap()
}

#[test]
fn a_day_has_one_of_three_lengths() {
    let lengths = [NEGATIVE, POSITIVE + FULL_DAY, POSITIVE].map(|end| (tai(end) - tai(end - FULL_DAY)).as_secs());
    assert_eq!(lengths, [86_399, 86_400, 86_401]);
}

#[test]
fn utc_inserts_or_skips_a_second() {
    let around = |midnight| [2, 1, 0].map(|before| table().utc(tai(midnight) - before * SECOND).unwrap());
    let positive = ["2012-06-30T23:59:59+00:00", "2012-06-30T23:59:60+00:00", "2012-07-01T00:00:00+00:00"];
    let negative = ["2029-12-31T23:59:57+00:00", "2029-12-31T23:59:58+00:00", "2030-01-01T00:00:00+00:00"];
    assert_eq!(around(POSITIVE), positive);
    assert_eq!(around(NEGATIVE), negative);
    assert_eq!(table().tai(NEGATIVE - SECOND), Err(Error::Skipped { unix: NEGATIVE - SECOND }));
}

#[test]
fn dates_follow_the_gregorian_calendar() {
    assert_eq!(table().utc(tai(Duration::from_secs(1_636_451_417))).unwrap(), "2021-11-09T09:50:17+00:00");
    // The day after 28 February.
    assert_eq!([59, 789, 11_016, 47_541].map(date), [(1970, 3, 1), (1972, 2, 29), (2000, 2, 29), (2100, 3, 1)]);
}

#[test]
fn unix_time_runs_backward_between_two_readings_500_ms_apart() {
    let first = tai(POSITIVE - SECOND / 4);
    let [before, after] = [first, first + SECOND / 2].map(|tai| table().unix(tai).unwrap());
    assert_eq!((before, before - after), (POSITIVE - SECOND / 4, SECOND / 2));
}

#[test]
fn a_smeared_clock_never_steps_and_rejoins_unix_time() {
    let (table, window) = (table(), 10 * SECOND);
    for (midnight, rate) in [(POSITIVE, 10.0 / 11.0), (NEGATIVE, 10.0 / 9.0)] {
        let (start, end) = (tai(midnight - window / 2), tai(midnight + window / 2));
        for now in (0..200).map(|tenths| start - 3 * SECOND + tenths * SECOND / 10) {
            let [shown, next] = [now, now + SECOND / 10].map(|now| table.smeared(now, window).unwrap());
            let is_inside = (start..end).contains(&now);
            assert!(((next - shown).as_secs_f64() * 10.0 - if is_inside { rate } else { 1.0 }).abs() < 1e-7);
            assert!(shown.abs_diff(table.unix(now).unwrap()) <= if is_inside { SECOND } else { Duration::ZERO });
        }
    }
}

/// Exercise 6: the problems of smearing.
#[test]
fn smears_distort_durations_and_disagree_with_each_other() {
    let smeared = |tai, hours: u32| table().smeared(tai, hours * 3600 * SECOND).unwrap();
    let evening = tai(POSITIVE - 10 * 3600 * SECOND);
    let lost = |hours| (SECOND - (smeared(evening + SECOND, hours) - smeared(evening, hours))).as_nanos();
    assert_eq!([lost(24) / 100, lost(20) / 100], [115, 138], "tenths of a ppm");
    assert_eq!((smeared(evening, 20) - smeared(evening, 24)).as_millis(), 83);
    let last_second = tai(POSITIVE - SECOND);
    assert_eq!((table().unix(last_second).unwrap() - smeared(last_second, 24)).as_millis(), 499);
}

#[test]
fn a_reading_of_a_unix_or_smeared_clock_contains_tai() {
    let (table, window) = (table(), 10 * SECOND);
    for midnight in [POSITIVE, NEGATIVE] {
        for now in (0..2_000).map(|step| tai(midnight) - 8 * SECOND + step * SECOND / 128) {
            let smeared = table.reading(table.smeared(now, window).unwrap(), Some(window)).unwrap();
            assert!(smeared.contains(now) && smeared.error().as_nanos() <= 2, "{now:?}: {smeared:?}");
            let shown = table.unix(now).unwrap();
            let (unix, is_repeated) = (table.reading(shown, None).unwrap(), shown.as_secs() + 1 == POSITIVE.as_secs());
            assert!(unix.contains(now), "{now:?}: {unix:?}");
            assert_eq!(unix.error(), if is_repeated { SECOND / 2 } else { Duration::ZERO });
        }
    }
    assert_eq!(table.reading(POSITIVE, Some(SECOND)), Err(Error::Window { window: SECOND }));
    assert!(matches!(table.reading(table.expires - SECOND, Some(FULL_DAY)), Err(Error::NotCovered { .. })));
}

#[test]
fn times_outside_the_table_are_refused() {
    let table = table();
    for time in [Duration::ZERO, table.expires + 36 * SECOND, Duration::MAX] {
        for result in [table.tai(time), table.unix(time), table.smeared(time, FULL_DAY)] {
            assert!(matches!(result, Err(Error::NotCovered { .. })), "{result:?}");
        }
    }
    // The smear of an unknown leap second may already have begun.
    assert!(matches!(table.smeared(tai(table.expires - SECOND), FULL_DAY), Err(Error::NotCovered { .. })));
    assert_eq!(table.smeared(POSITIVE, SECOND), Err(Error::Window { window: SECOND }));
}

#[test]
fn invalid_tables_are_refused() {
    for entry in ["x 35", "3550089600", "3550089600 -1", "3550089601 35", "3439756800 35", "3550089600 36", "#@ 1"] {
        let result = format!("3439756800 34\n{entry}\n#@ 4133980800").parse::<LeapSeconds>();
        assert!(matches!(result, Err(Error::Malformed { line: 2, .. })), "{entry}: {result:?}");
    }
    for text in ["", "3439756800 34", "#@ 4133980800"] {
        assert_eq!(text.parse::<LeapSeconds>(), Err(Error::Incomplete));
    }
}

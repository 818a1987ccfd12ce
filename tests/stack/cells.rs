//! Compare-and-set as a single-copy object.

use stateright::actor::Id;
use synod::check::check;
use synod::shared_memory::single_copy::SingleCopy;
use synod::system::{Observation, Script, System};

#[test]
fn of_two_compare_and_sets_from_one_value_one_succeeds() {
    let compare_and_set =
        |value: &mut u8, (expected, new): (u8, u8)| (*value == expected).then(|| *value = new).is_some();
    let system = System::new(vec![SingleCopy::new(Id::from(2), 0, compare_and_set); 3])
        .script(0, Script::at_any_time([(0, 1)]))
        .script(1, Script::at_any_time([(0, 2)]))
        .observing(0, |successes, seen| {
            *successes += u8::from(matches!(seen, Observation::Indication { indication: true, .. }))
        })
        .finally("one succeeds")
        .history(|successes| *successes == 1);
    check(&system).verified();
}

//! The paths that the Explorer links to lead to the run that was found, whatever the order and text of the actions.

use stateright::{Model, Property};
use std::collections::HashSet;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use synod::check::{AnyModel, Options};

/// Neither its text nor its hash identifies it.
#[derive(Clone, PartialEq)]
struct Secret(Vec<u8>);

impl Debug for Secret {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("secret")
    }
}

impl Hash for Secret {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A lock whose code has three digits.
struct Lock;

fn digits() -> impl Iterator<Item = Secret> {
    HashSet::from([1, 2, 3]).into_iter().map(|digit| Secret(vec![digit]))
}

impl Model for Lock {
    type State = Secret;
    type Action = Secret;

    fn init_states(&self) -> Vec<Secret> {
        digits().collect()
    }

    fn actions(&self, entered: &Secret, actions: &mut Vec<Secret>) {
        actions.extend(digits().filter(|_| entered.0.len() < 3));
    }

    fn next_state(&self, entered: &Secret, digit: Secret) -> Option<Secret> {
        Some(Secret([&entered.0[..], &digit.0].concat()))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("locked", |_, entered: &Secret| entered.0 != [2, 3, 1])]
    }
}

#[test]
fn a_linked_path_ends_in_the_violation_every_time() {
    for _ in 0..10 {
        let navigator = Lock.into_navigator();
        let (report, paths) = navigator.search(&Options::default()).unwrap();
        assert!(report.violates("locked", 2));
        for _ in 0..10 {
            let replay = navigator.replay(paths[0].as_ref().unwrap()).unwrap();
            assert_eq!(replay.visits[2].holds, [false]);
        }
    }
}
